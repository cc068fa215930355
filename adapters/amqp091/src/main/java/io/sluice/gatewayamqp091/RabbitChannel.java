package io.sluice.gatewayamqp091;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One channel: runs its commands in the order in which they came.
 *
 * <p>Requests overtake each other on their way through a shard. So a synchronous method starts only when the earlier
 * publishes and settlements have their outcomes, and all later commands wait for its answer.
 */
final class RabbitChannel {
    /** What an idle channel takes of the heap. */
    static final int OWN_BYTES = 1024;

    private static final int COMMAND_BYTES = 512;

    final RabbitSession session;
    final int number;
    final HeapCharge heap;
    final HeapCharge unackedHeap;
    final UnackedTags tags;
    final ChannelPublishes publishes;
    final ChannelConsumers consumers;
    final ChannelGets gets;
    private final ChannelMethods methods;
    private final ArrayDeque<Command> waiting = new ArrayDeque<>(1);
    private PartialContents.@Nullable Content content;
    private @Nullable Promise<Void> served;
    private @Nullable Future<?> released;
    private int pendingCount;
    private boolean answering;
    private boolean scheduled;
    private boolean closeRequested;
    private boolean abandoned;
    /** A message was refused by its header; its body may still come. */
    private boolean refusing;

    private record Command(MethodId method, boolean synchronous, int bytes, Runnable task) {}

    RabbitChannel(RabbitSession session, int number) {
        this.session = session;
        this.number = number;
        this.heap = session.connection.core.heap().part(OWN_BYTES);
        this.unackedHeap = session.connection.core.unackedHeap().part(0);
        this.tags = new UnackedTags(unackedHeap);
        this.publishes = new ChannelPublishes(this);
        this.consumers = new ChannelConsumers(this);
        this.gets = new ChannelGets(this);
        this.methods = new ChannelMethods(this);
    }

    void frame(int type, ByteBuf payload) {
        if (content != null) {
            gather(content, type, payload);
        } else if (type == FrameLayout.METHOD) {
            MethodId method = MethodId.read(new FieldReader(payload));
            try {
                take(method, payload);
            } catch (ReplyException e) {
                fail(e, method);
            }
        } else if (!abandoned && !closeRequested && !refusing) {
            throw ReplyCode.UNEXPECTED_FRAME.because("expected a method on channel " + number + ", got content");
        }
    }

    private void gather(PartialContents.Content partial, int type, ByteBuf payload) {
        try {
            RabbitMessage message = partial.add(type, payload);
            if (message != null) {
                endContent();
                submit(new Command(
                        MethodId.BASIC_PUBLISH,
                        false,
                        message.body().remaining() + message.properties().heapBytes(),
                        () -> publishes.publish(message, partial.mandatory)));
            }
        } catch (ReplyException e) {
            endContent();
            refusing = true;
            // As a synchronous command, the error lets the earlier publishes get their confirms.
            submit(new Command(
                    MethodId.BASIC_PUBLISH,
                    /* synchronous= */ true,
                    /* bytes= */ 0,
                    () -> fail(e, MethodId.BASIC_PUBLISH)));
        }
    }

    private void endContent() {
        if (content != null) {
            content.end();
            content = null;
        }
    }

    private void take(MethodId method, ByteBuf fields) {
        // First, since it decides whether the method has to wait.
        consumers.rejects.before(method);
        if (abandoned) {
            takeWhileClosing(method);
        } else if (method == MethodId.BASIC_PUBLISH) {
            content = session.contents.begin(new FieldReader(fields));
        } else if (method == MethodId.CHANNEL_CLOSE) {
            closeRequested = true;
            submit(new Command(method, /* synchronous= */ true, /* bytes= */ 0, this::closeForClient));
        } else {
            boolean synchronous = !ChannelMethods.settles(method);
            FieldReader in =
                    new FieldReader(waiting.isEmpty() && mayRun(synchronous) ? fields : Unpooled.copiedBuffer(fields));
            submit(new Command(
                    method,
                    synchronous,
                    fields.readableBytes(),
                    synchronous ? () -> answer(method, methods.serve(method, in)) : () -> methods.settle(method, in)));
        }
    }

    private void takeWhileClosing(MethodId method) {
        if (method == MethodId.CHANNEL_CLOSE) {
            write(MethodResponse.of(MethodId.CHANNEL_CLOSE_OK));
        } else if (method == MethodId.CHANNEL_CLOSE_OK) {
            session.forget(this);
        }
    }

    private boolean mayRun(boolean synchronous) {
        return !answering && (!synchronous || pendingCount == 0);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    private void submit(Command command) {
        if (waiting.isEmpty() && mayRun(command.synchronous)) {
            run(command);
        } else {
            waiting.addLast(command);
            session.hold(COMMAND_BYTES + command.bytes);
        }
    }

    private void run(Command command) {
        try {
            command.task.run();
        } catch (RuntimeException e) {
            next(command.method, () -> fail(e, command.method));
        }
    }

    private void answer(MethodId method, Future<MethodResponse> outcome) {
        answering = true;
        outcome.onComplete(done -> {
            answering = false;
            if (done.failed()) {
                fail(done.cause(), method);
            } else if (!abandoned) {
                write(done.result());
            }
            continueLater();
        });
    }

    void write(MethodResponse response) {
        if (response.method() != MethodId.NONE) {
            session.writer.method(number, response.method(), response.fields());
        }
    }

    /** Counts the publishes and settlements that await their outcome; less than 0 when they have it. */
    void pending(int change) {
        pendingCount += change;
        if (pendingCount == 0) {
            continueLater();
        }
    }

    /** Runs a task when nothing is pending, before any later command. */
    void next(MethodId method, Runnable task) {
        if (!abandoned) {
            waiting.addFirst(new Command(method, /* synchronous= */ true, /* bytes= */ 0, task));
            session.hold(COMMAND_BYTES);
            continueLater();
        }
    }

    /** Not at once: the gateway may be in the middle of an answer. */
    private void continueLater() {
        if (!scheduled && (!waiting.isEmpty() || served != null)) {
            scheduled = true;
            session.gateway.atEndOfTurn(this::runWaiting);
        }
    }

    private void runWaiting() {
        scheduled = false;
        while (!waiting.isEmpty() && mayRun(waiting.element().synchronous)) {
            run(removeWaiting());
        }
        if (served != null && waiting.isEmpty() && mayRun(true)) {
            served.tryComplete();
        }
    }

    private Command removeWaiting() {
        Command first = waiting.remove();
        session.hold(-COMMAND_BYTES - first.bytes);
        return first;
    }

    /** Completes when all commands have their outcomes. No further ones may come. */
    Future<?> served() {
        if (served == null) {
            consumers.rejects.before(MethodId.NONE);
            served = Promise.promise();
            continueLater();
        }
        return served.future();
    }

    boolean takesDeliveries() {
        return !abandoned && !closeRequested && !session.connection.isLeaving();
    }

    boolean isAbandoned() {
        return abandoned;
    }

    private void closeForClient() {
        release().onComplete(done -> {
            session.forget(this);
            write(MethodResponse.of(MethodId.CHANNEL_CLOSE_OK));
        });
    }

    /** Closes the channel or, if the error's code says so, the connection. */
    void fail(Throwable cause, MethodId method) {
        if (abandoned) {
            return;
        }
        ReplyException reason = RabbitConnection.replyTo(cause);
        if (reason.code().closesConnection()) {
            session.connection.fail(reason, method);
            return;
        }
        session.writer.close(number, reason, method);
        if (closeRequested) {
            closeForClient();
        } else {
            release();
        }
    }

    /** Ends the channel's work. Completes when its unacked messages are back in their queues. */
    Future<?> release() {
        if (released == null) {
            abandon();
            released = Future.join(consumers.close(), gets.close());
        }
        return released;
    }

    /** Drops what waits, and gives back what the gateway would not. */
    void abandon() {
        abandoned = true;
        endContent();
        while (!waiting.isEmpty()) {
            removeWaiting();
        }
        publishes.close();
        gets.close();
        continueLater();
    }
}
