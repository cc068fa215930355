package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * What topics cost the machine alone, without log and network. Runs only by name: verification/benchmark/README.md.
 */
class TopicBenchmark {
    private static final int BATCH = 1_000;
    private static final Logger LOG = Logger.getGlobal();

    /** With durable subscriptions that have no consumers. */
    private static final class Topic {
        private final Harness h = new Harness(new MachineLimits(
                /* maxProducersPerGroup= */ 10,
                /* producerExpiryMs= */ 1L << 40,
                /* maxConsumersPerQueue= */ 10,
                /* maxUnsettledRunsPerQueue= */ 65_536,
                /* maxUnsettledRunsPerTenant= */ 131_072,
                /* maxRejectedRangesPerProducer= */ 64,
                /* maxProducerBytesPerTenant= */ 16 << 20,
                /* tickWorkCount= */ 1_000,
                /* maxSubscriptionsPerTenant= */ 100_000,
                /* maxDedupeIdsPerTenant= */ 10));
        private final int epoch = h.openProducer(1);
        private long sequence = 1;

        Topic(int subscriptions, IntFunction<String> filter) {
            h.queue(10, QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC));
            for (int i = 0; i < subscriptions; i++) {
                apply(h.subscribe(2, 10, 1, new SubscriptionSpec("device-" + i, filter.apply(i), true)));
                apply(new UnsubscribeCommand().from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, 2));
            }
            assertThat(h.machine.queues().subscriptions(Harness.GROUP, 10, "", subscriptions))
                    .hasSize(subscriptions);
        }

        /** Returns the time that it took, in ns. */
        long apply(ShardCommand... commands) {
            long tookNs = time(() -> h.applyUnverified(commands));
            h.log.clear();
            return tookNs;
        }

        /** One entry with a PUBLISH for each message. Returns ns a message. */
        long publish(int keys) {
            ShardCommand[] commands = new ShardCommand[BATCH];
            Arrays.setAll(commands, i -> publish("orders." + sequence * 7_919 % keys + ".paid", 0));
            return apply(commands) / BATCH;
        }

        ShardCommand publish(String key, long ttlMs) {
            return Harness.publish(1, epoch, sequence++, false, 10, List.of(new Messages.Spec(1, key, ttlMs, 0, 256)));
        }

        /** Returns the time of a TICK in which a message expires, in ns. */
        long tick() {
            apply(publish("", 1));
            h.nowMs += 100;
            return apply(new TickCommand().forShard());
        }
    }

    private static long time(Runnable work) {
        long startNs = System.nanoTime();
        work.run();
        return System.nanoTime() - startNs;
    }

    /** Of the second half: the first one warms up. */
    private static long median(int count, LongSupplier figure) {
        return LongStream.generate(figure)
                .limit(2L * count)
                .skip(count)
                .sorted()
                .toArray()[count / 2];
    }

    @Test
    void heapOfASharedBacklog() throws InterruptedException {
        for (int subscriptions : new int[] {1, 10}) {
            LOG.info("backlog of " + subscriptions + " subscriptions: " + bytesPerMessage(subscriptions)
                    + " B a message");
        }
    }

    private static double bytesPerMessage(int subscriptions) throws InterruptedException {
        Topic topic = new Topic(subscriptions, i -> "#");
        long before = MachineBenchmark.usedHeap();
        for (int i = 0; i < 1_000_000; i++) {
            topic.apply(topic.publish("", 0));
        }
        return (MachineBenchmark.usedHeap() - before)
                / (double) topic.h.stats(10).ready();
    }

    @Test
    void distinctFilters() {
        for (int[] shape : new int[][] {{1, 1}, {10_000, 1}, {10_000, 10_000}}) {
            Topic topic = new Topic(shape[0], i -> "orders." + i + ".*");
            LOG.info(shape[0] + " filters, " + shape[1] + " keys: " + median(500, () -> topic.publish(shape[1]))
                    + " ns a publish");
        }
    }

    @Test
    void idleSubscriptions() {
        Topic topic = new Topic(100_000, i -> "#");
        for (int round = 0; round < 3; round++) {
            ManyQueuesBenchmark.report("100,000 idle: capture", () -> topic.h.machine.capture()::step);
        }
        LOG.info("100,000 idle: figures " + median(7, () -> time(() -> topic.h.stats(10))) + " ns, TICK "
                + median(100, topic::tick) + " ns");
    }
}
