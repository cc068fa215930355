package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link VertxClient#addressToQueue}: it publishes the messages that arrive at a Vert.x event bus address to
 * a queue. A sender that expects a reply gets the confirm or the rejection as its reply. Other rejections go to the
 * exception handler of the {@link DurableAddress}.
 *
 * <p><em>Confined to:</em> the client's event loop. If the address were registered on the verticle's own context,
 * Vert.x would unregister it when undeploying begins, and discard the messages that were sent just before.
 */
final class AddressToQueue {
    private static final long REPORT_MS = 1_000;

    private final CallerContext loop;
    private final String address;
    private final VertxPublisher<?> publisher;
    private final DurableAddress handle;
    private @Nullable MessageConsumer<Object> registration;
    private @Nullable SluiceException lastLoss;
    private long unreportedCount;
    private boolean reportDue;

    AddressToQueue(CallerContext owner, CallerContext loop, String address, VertxPublisher<?> publisher) {
        this.loop = loop;
        this.address = address;
        this.publisher = publisher;
        this.handle = new DurableAddress(
                owner, new OpenStreams.Closer(this::close, publisher.closer().ended()));
    }

    /** Registers a consumer at the address. Any thread may call it. */
    CompletableFuture<DurableAddress> register(AddressOptions options) {
        return loop.submit(() -> {
                    EventBus bus = loop.context().owner().eventBus();
                    MessageConsumer<Object> made =
                            options.localOnly() ? bus.localConsumer(address) : bus.consumer(address);
                    registration = made;
                    return made.handler(this::store).completion();
                })
                .whenComplete((registered, failure) -> {
                    if (failure != null) {
                        var unused = close();
                    }
                })
                .thenApply(registered -> handle);
    }

    private void store(io.vertx.core.eventbus.Message<Object> sent) {
        // Keep the event bus message only if it needs a reply, so that its body is not stored twice until the confirm.
        io.vertx.core.eventbus.Message<Object> request = sent.replyAddress() == null ? null : sent;
        try {
            publisher
                    .writes()
                    .add(
                            VertxBodies.encode(sent.body(), sent.headers()),
                            null,
                            (sequence, rejection) -> loop.run(() -> {
                                if (rejection != null) {
                                    refuse(request, rejection.code(), rejection.reason());
                                } else if (request != null) {
                                    request.reply(JsonObject.of("sequence", sequence));
                                }
                            }));
        } catch (RuntimeException wrongBody) {
            refuse(request, ErrorCode.BAD_FRAME, String.valueOf(wrongBody.getMessage()));
        }
    }

    private void refuse(io.vertx.core.eventbus.@Nullable Message<Object> request, ErrorCode code, String reason) {
        if (request != null) {
            request.fail(code.wire(), code + ": " + reason);
            return;
        }
        lastLoss = new SluiceException(code, reason);
        unreportedCount++;
        if (!reportDue) {
            reportAndWait();
        }
    }

    /** Reports the rejected messages at most once a second, because a fast sender can lose thousands in that time. */
    private void reportAndWait() {
        reportDue = unreportedCount > 0;
        report();
        if (reportDue) {
            loop.context().owner().setTimer(REPORT_MS, id -> reportAndWait());
        }
    }

    private void report() {
        if (unreportedCount > 0 && lastLoss != null) {
            handle.report(new SluiceException(
                    lastLoss.code(),
                    unreportedCount + " message(s) to the address " + address + " got no confirm, and were sent without"
                            + " asking for a reply; the last because: " + lastLoss.reason()));
            unreportedCount = 0;
        }
    }

    /**
     * Unregisters the address and closes the publisher. Any thread may call it. Messages that were sent earlier are
     * published first, because they are ahead on the event loop.
     */
    private CompletableFuture<Void> close() {
        return loop.submit(() -> registration == null ? Future.<Void>succeededFuture() : registration.unregister())
                .exceptionally(busClosed -> null)
                .thenCompose(unregistered -> publisher.closing())
                .exceptionally(reportedToSender -> null)
                .thenCompose(closed -> {
                    loop.run(this::report);
                    return loop.passed();
                });
    }
}
