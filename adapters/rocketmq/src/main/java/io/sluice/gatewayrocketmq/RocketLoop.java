package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.BodyDecompressor;
import io.sluice.gateway.spi.session.QueueChangeScheduler;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/** What RocketMQ's clients on one event loop share. <em>Confined to:</em> the loop. */
final class RocketLoop implements LoopProtocol {
    final RocketNode node;
    final LoopServices services;
    final LinkMeters meters;
    final QueueChangeScheduler<Verdict> control;
    final BodyDecompressor bodies = new BodyDecompressor();

    private final RefusalEventLimiter texts;

    RocketLoop(RocketNode node, LoopServices services) {
        this.node = node;
        this.services = services;
        this.meters = services.meters(RocketProtocol.NAME);
        this.control = QueueChangeScheduler.ofVerdicts(services.timers());
        this.texts = new RefusalEventLimiter(services.timers());
    }

    @Override
    public void accept(Wire wire) {
        new RocketLink(this, wire).start();
    }

    /** Leaves an event for a refusal. @param tenant empty for a client that has named no known key */
    void report(String tenant, String client, String what) {
        String text = "RocketMQ client: " + RefusalEventLimiter.printable(what) + ".";
        services.reportRefusal(
                tenant,
                client,
                texts.admits(tenant, text) ? text : "RocketMQ clients were refused for further reasons.");
    }

    /** Leaves an event for a new consumer group that begins after existing messages. @param where names their topic */
    void reportSkipped(String tenant, String group, long count, String where) {
        String remedy = ", because consumeFromWhere is CONSUME_FROM_LAST_OFFSET, the default. To read them, stop the"
                + " consumers and run `sluice consumer-group reset` with `--to earliest`. Set CONSUME_FROM_FIRST_OFFSET"
                + " in programs that send before their consumers first start.";
        String text = "The new RocketMQ consumer group " + group + " has skipped " + count
                + (count == 1 ? " message in " : " messages in ") + where + remedy;
        if (texts.admits("skips of " + tenant, text)) {
            services.reportRefusal(tenant, ConsumerGroupEntries.ROCKETMQ_PREFIX + group, text);
        } else {
            services.reportRefusal(tenant, "RocketMQ", "Further new consumer groups have skipped messages" + remedy);
        }
    }

    long nowMs() {
        return services.timers().nowMs();
    }

    /** Fails if the future is not complete in time. Java closes its socket when a request times out. */
    <T> Future<T> within(int waitMs, Future<T> future) {
        return within(
                waitMs, future, () -> Future.failedFuture(Declined.unavailable("a shard does not respond: try again")));
    }

    /** Takes another outcome if the future is not complete in time. */
    <T> Future<T> within(int waitMs, Future<T> future, Supplier<Future<T>> instead) {
        if (future.isComplete()) {
            return future;
        }
        Promise<Future<T>> first = Promise.promise();
        future.onComplete(ended -> first.tryComplete(future));
        services.timers().after(waitMs, () -> {
            if (!first.future().isComplete()) {
                first.complete(instead.get());
            }
        });
        return first.future().compose(outcome -> outcome);
    }
}
