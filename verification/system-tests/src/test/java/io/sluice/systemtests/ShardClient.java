package io.sluice.systemtests;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter.ShardPort;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A producer and a consumer of {@link ShardsNode}'s queue that speak to its shard as a gateway loop would, until the
 * node stops.
 *
 * <p>The producer continues under its name where the last one stopped, and sends again what has no outcome. Each
 * message's content follows from its number. <em>Confined to:</em> its context, but for {@link #drain}.
 */
final class ShardClient {
    private static final int KEYS = 16;
    private static final int WINDOW_MESSAGES = 1_000;
    private static final int BATCH_MESSAGES = 20;
    private static final int BACKLOG_MESSAGES = 5_000;

    private final History history;
    private final Progress progress;
    private final ShardPort port;
    private final Context context = Vertx.currentContext();
    private final int firstBacklog;
    private boolean consumes;
    private long producer;
    private long consumer;
    private int epoch;
    private long nextSequence;
    private boolean opened;
    private int consumerEpoch;
    private long settledFrames;
    private boolean draining;
    private volatile boolean drained;
    private final AtomicInteger deliveryCount = new AtomicInteger();
    private volatile String firstRefusal = "none";

    /** Of the producer, over all restarts: name, number of its first message, last sequence with an outcome. */
    static final class Progress {
        private String name = "p";
        private int firstNumber;
        private long resolved;
        private int forgotten;

        private int number(long sequence) {
            return firstNumber + (int) sequence - 1;
        }

        /**
         * The shard forgot what it had confirmed. Missing messages stay missing, and publishing continues under a new
         * name.
         */
        private void startAnew(History history) {
            name = name + "p";
            firstNumber = history.publishedCount();
            forgotten = backlog(history);
            resolved = 0;
        }
    }

    private ShardClient(ShardsNode node, History history, Progress progress, boolean consumes) {
        this.consumes = consumes;
        this.history = history;
        this.firstBacklog = backlog(history);
        this.progress = progress;
        this.port = node.groups().router().open(0, events -> events.forEach(this::received));
        subscribe();
        openProducer();
    }

    static ShardClient open(ShardsNode node, History history, Progress progress) {
        return open(node, history, progress, true);
    }

    /** @param consumes false to let the backlog grow by its usual bound */
    static ShardClient open(ShardsNode node, History history, Progress progress, boolean consumes) {
        Context context = node.vertx.getOrCreateContext();
        CompletableFuture<ShardClient> client = new CompletableFuture<>();
        context.runOnContext(now -> client.complete(new ShardClient(node, history, progress, consumes)));
        return client.join();
    }

    /** For a client that was opened without consuming. */
    void consume() {
        context.runOnContext(now -> {
            consumes = true;
            subscribe();
        });
    }

    /** Publishes no more; what has no outcome still gets one. */
    void drain(ShardsNode node) {
        node.vertx.getOrCreateContext().runOnContext(now -> {
            draining = true;
            publish();
        });
    }

    /** Whether every publish has its outcome after {@link #drain}. Any thread. */
    boolean isDrained() {
        return drained;
    }

    private void subscribe() {
        consumer++;
        consumerEpoch = 0;
        settledFrames = 0;
        sendSubscribe();
    }

    private void sendSubscribe() {
        if (!consumes) {
            return;
        }
        port.send(
                0,
                new SubscribeCommand(ShardsNode.QUEUE, 200, 1 << 20)
                        .from(ShardsNode.TENANT, ShardsNode.GROUP, port.origin().pack(), consumer));
    }

    private void openProducer() {
        producer++;
        sendOpenProducer();
    }

    private void sendOpenProducer() {
        port.send(
                0,
                new OpenProducerCommand(progress.name, "key")
                        .from(ShardsNode.TENANT, ShardsNode.GROUP, port.origin().pack(), producer));
    }

    /** What tells a consumer that was refused from one that got nothing. Any thread. */
    @Override
    public String toString() {
        return "this client had " + deliveryCount + " deliveries, first refusal: " + firstRefusal;
    }

    private void received(ShardEvent event) {
        if (event instanceof ShardEvent.Failed && firstRefusal.equals("none")) {
            firstRefusal = event.toString();
        }
        if (event instanceof ShardEvent.ProducerOpened e) {
            opened(e);
        } else if (event instanceof ShardEvent.Confirmed e) {
            resolve(e.lastSequence());
            publish();
        } else if (event instanceof ShardEvent.Subscribed e) {
            consumerEpoch = e.epoch();
        } else if (event instanceof ShardEvent.Delivered e) {
            delivered(e);
        } else if (event instanceof ShardEvent.ConsumerClosed e) {
            if (e.sender() == consumer) {
                subscribe();
            }
        } else if (event instanceof ShardEvent.LeaderChanged) {
            leaderChanged();
        } else if (!(isNotice(event) || isHarmless(event))) {
            throw new IllegalStateException("unexpected: " + event);
        }
    }

    /** What was sent before there was a leader is lost. */
    private void leaderChanged() {
        if (consumerEpoch == 0) {
            sendSubscribe();
        }
        if (!opened) {
            sendOpenProducer();
        }
    }

    private static boolean isNotice(ShardEvent event) {
        return event instanceof ShardEvent.Settled
                || event instanceof ShardEvent.SharingChanged
                || event instanceof ShardEvent.ConsumerState
                || event instanceof ShardEvent.ContactRegained;
    }

    /** Events after a power failure, or that cross with the end of a consumer. The next node or consumer continues. */
    private static boolean isHarmless(ShardEvent event) {
        return event instanceof ShardEvent.Failed failed
                && (failed.code() == ErrorCode.UNAVAILABLE || failed.type() == CommandType.SETTLE);
    }

    private void opened(ShardEvent.ProducerOpened event) {
        if (event.lastSequence() < progress.resolved) {
            progress.startAnew(history);
            openProducer();
            return;
        }
        epoch = event.epoch();
        resolve(event.lastSequence());
        nextSequence = event.lastSequence() + 1;
        opened = true;
        publish();
    }

    private void resolve(long lastSequence) {
        for (; progress.resolved < lastSequence; progress.resolved++) {
            history.confirmed(progress.number(progress.resolved + 1));
        }
    }

    private void publish() {
        while (opened && nextSequence <= progress.resolved + WINDOW_MESSAGES) {
            int count = 0;
            ByteBuffer messages = ByteBuffer.allocate(BATCH_MESSAGES * 2_048);
            while (count < BATCH_MESSAGES && (mayPublish() || isPublished(nextSequence + count))) {
                messages.put(message(numberOf(nextSequence + count)));
                count++;
            }
            if (count == 0) {
                drained = draining && progress.resolved == nextSequence - 1;
                return;
            }
            send(count, messages.flip());
        }
    }

    private static int backlog(History history) {
        return history.publishedCount() - history.deliveredCount();
    }

    private boolean mayPublish() {
        return !draining && backlog(history) < (consumes ? progress.forgotten : firstBacklog) + BACKLOG_MESSAGES;
    }

    private boolean isPublished(long sequence) {
        return progress.number(sequence) < history.publishedCount();
    }

    private int numberOf(long sequence) {
        return isPublished(sequence) ? progress.number(sequence) : history.publish();
    }

    private void send(int count, ByteBuffer messages) {
        port.send(
                0,
                new PublishCommand(
                                epoch,
                                nextSequence,
                                false,
                                List.of(new PublishCommand.Section(
                                        ShardsNode.QUEUE, count, messages.remaining(), MessageFormat.HAS_KEY)),
                                messages)
                        .from(ShardsNode.TENANT, ShardsNode.GROUP, port.origin().pack(), producer));
        nextSequence += count;
    }

    private static ByteBuffer message(int number) {
        byte[] body = new byte[4 + Math.floorMod(number * 0x9E3779B9, 1_500)];
        ByteBuffer.wrap(body).putInt(number);
        return MessageWriter.toBuffer(Message.of(body).withKey("k" + number % KEYS));
    }

    private void delivered(ShardEvent.Delivered event) {
        if (event.sender() != consumer) {
            return;
        }
        deliveryCount.incrementAndGet();
        ByteBuffer messages = event.messages();
        for (int position = messages.position(); position < messages.limit(); ) {
            int number = ByteBuffer.wrap(MessageReader.body(messages, position)).getInt();
            history.delivered(number, MessageFormat.key(messages, position), event.deliveryCount());
            history.acked(number);
            position += MessageFormat.sizeBytes(messages, position);
        }
        long lastTag = event.firstTag() + event.count() - 1;
        port.send(
                0,
                new SettleCommand(
                                consumerEpoch,
                                ++settledFrames,
                                1,
                                List.of(new SettleCommand.Settlement(
                                        SettleCommand.Outcome.ACK, 0, event.firstTag(), lastTag)))
                        .from(ShardsNode.TENANT, ShardsNode.GROUP, port.origin().pack(), consumer));
        publish();
    }
}
