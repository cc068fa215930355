package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.Messages.Spec;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Delayed messages that are due in the same millisecond arrive in the order of publishing. */
final class DelayOrderTest {
    private static final long QUEUE = 10;
    private static final long QUEUE_DELAY_MS = 10_000;
    private static final int OLDER_FORMAT = FormatFeature.ORDERED_DUE_TIES.since() - 1;

    /** A queue with a delay and a consumer. Its ticks do so little that they leave buckets half processed. */
    private static final class Rig {
        final Harness h = new Harness(
                new MachineLimits(10, 1L << 40, 10, 1_000, 1_000, 10, 1 << 20, /* tickWorkCount= */ 3, 10, 10));
        final Clients clients = new Clients(h);
        final Clients.Taker taker;
        /** By id, in the order of publishing. */
        final Map<Long, Long> dueMs = new LinkedHashMap<>();

        Rig(String form, int version) {
            h.apply(new RaiseVersionCommand(version).forShard());
            h.queue(QUEUE, QueueOptions.DEFAULT.with(Map.of("form", form, "delayMs", QUEUE_DELAY_MS)));
            taker = clients.subscribe(
                    QUEUE, 1_000, form.equals("topic") ? new SubscriptionSpec("s", "#", true) : SubscriptionSpec.NONE);
        }

        /** Publishes one batch, whose ids continue from 1. A delay of 0 stands for that of the queue. */
        void publish(long... delaysMs) {
            List<Spec> batch = new ArrayList<>();
            for (long delayMs : delaysMs) {
                long id = dueMs.size() + 1L;
                dueMs.put(id, h.nowMs + (delayMs == 0 ? QUEUE_DELAY_MS : delayMs));
                batch.add(new Spec(id, "", 0, delayMs, 8));
            }
            clients.send(QUEUE, batch);
        }

        List<Long> idsAfter(long ms) {
            clients.pass(ms);
            clients.fanOut();
            return taker.ids();
        }

        List<Long> dueIds() {
            return dueMs.keySet().stream()
                    .filter(id -> dueMs.get(id) <= h.nowMs)
                    .sorted(Comparator.comparing(dueMs::get))
                    .toList();
        }
    }

    /** The first message still waits in a bucket of 512 ms when the second one gets a bucket of 2 ms. */
    private static Rig withLongAndShortDelay(String form, int version) {
        Rig rig = new Rig(form, version);
        rig.publish(60_000);
        rig.clients.pass(59_800);
        rig.publish(200);
        return rig;
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic"})
    void aShortDelayDoesNotOvertakeALongOneThatEndsWithIt(String form) {
        assertThat(withLongAndShortDelay(form, FormatVersion.NEWEST).idsAfter(200))
                .containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic"})
    void theDelayOfTheQueueAndAnEqualOwnDelayKeepTheOrderOfABatch(String form) {
        Rig rig = new Rig(form, FormatVersion.NEWEST);
        rig.publish(0, QUEUE_DELAY_MS, 0, QUEUE_DELAY_MS);

        assertThat(rig.idsAfter(QUEUE_DELAY_MS)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void aShortDelayDoesNotOvertakeWhileTheTickForAWideBucketIsLate() {
        Rig rig = new Rig("work", FormatVersion.NEWEST);
        rig.publish(60_000);
        rig.h.nowMs += 59_900;
        rig.publish(100);

        assertThat(rig.idsAfter(100)).containsExactly(1L, 2L);
    }

    /** The first message joins the bucket of its due time behind the third, which is due a millisecond later. */
    @Test
    void theDelayOfTheQueueDoesNotOvertakeAMessageBehindALaterOne() {
        Rig rig = new Rig("work", FormatVersion.NEWEST);
        rig.publish(60_000);
        rig.clients.pass(60_000 - QUEUE_DELAY_MS);
        rig.publish(0);
        rig.clients.pass(QUEUE_DELAY_MS - 1_000);
        rig.publish(1_001);

        assertThat(rig.idsAfter(1_001)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void olderFormatsKeepTheOrderWithWhichTheyWereReleased() {
        assertThat(withLongAndShortDelay("work", OLDER_FORMAT).idsAfter(200)).containsExactly(2L, 1L);

        Rig rig = new Rig("work", OLDER_FORMAT);
        rig.publish(0, QUEUE_DELAY_MS);
        assertThat(rig.idsAfter(QUEUE_DELAY_MS)).containsExactly(2L, 1L);
    }

    @Test
    void messagesOfAnOlderFormatArriveOnTimeAfterTheRaise() {
        Rig rig = new Rig("work", OLDER_FORMAT);
        rig.publish(60_000, 60_000);
        rig.h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        rig.h.restart();
        rig.publish(60_000);

        assertThat(rig.idsAfter(59_999)).isEmpty();
        assertThat(rig.idsAfter(1)).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic"})
    void tiesKeepTheirOrderThroughLateTicksRestartsAndMoves(String form) {
        Seeds.run(1, 3, seed -> {
            Random random = new Random(seed);
            Rig rig = new Rig(form, FormatVersion.NEWEST);
            for (int step = 1; step <= 200; step++) {
                step(rig, random, step);
            }
            assertThat(rig.idsAfter(1 << 24)).isEqualTo(rig.dueIds()).hasSize(rig.dueMs.size());
        });
    }

    private static void step(Rig rig, Random random, int number) {
        long nowMs = rig.h.nowMs;
        long[] pendingMs = rig.dueMs.values().stream()
                .mapToLong(dueMs -> dueMs - nowMs)
                .filter(delayMs -> delayMs > 0)
                .sorted()
                .toArray();
        long nextMs = pendingMs.length == 0 ? 1 : pendingMs[0];
        switch (random.nextInt(14)) {
            case 0 -> rig.publish(1 + random.nextInt(1 << random.nextInt(24)));
            case 1 -> rig.publish(random.nextInt(2) * QUEUE_DELAY_MS, random.nextInt(2) * QUEUE_DELAY_MS);
            case 2, 3 -> rig.publish(pendingMs.length == 0 ? 0 : pendingMs[random.nextInt(pendingMs.length)]);
            case 4, 5 -> rig.publish(nextMs, nextMs + random.nextInt(3));
            case 6 -> rig.h.restart();
            case 7 -> rig.clients.move(number, FormatVersion.NEWEST);
            case 8 -> rig.clients.apply(new TickCommand().forShard());
            case 9, 10, 11 -> rig.h.nowMs += nextMs - Math.max(1, nextMs >> random.nextInt(12));
            default -> assertThat(rig.idsAfter(random.nextLong(nextMs + 1))).isEqualTo(rig.dueIds());
        }
    }
}
