package io.sluice.queuegroups.machine;

import static io.sluice.protocol.Decision.CANCEL;
import static io.sluice.protocol.Decision.COMMIT;
import static io.sluice.protocol.Decision.ROLL_BACK;
import static io.sluice.protocol.DeferralOutcome.CANCELLED;
import static io.sluice.protocol.DeferralOutcome.COMMITTED;
import static io.sluice.protocol.DeferralOutcome.ROLLED_BACK;
import static io.sluice.protocol.DeferralOutcome.TOO_LATE;
import static io.sluice.protocol.DeferralOutcome.UNKNOWN;
import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.DeferredPage.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the machine with a model, across snapshots, relocations, moves and soft deletions. */
class DeferredSimulationTest extends DeferringRig {
    private static final int IDS = 40;

    /** The due times by number, in the order of scheduling. */
    private final Map<Long, Long> scheduled = new LinkedHashMap<>();

    private final Set<Long> prepared = new LinkedHashSet<>();
    private final Map<Long, DeferralOutcome> ofScheduled = new HashMap<>();
    private final Map<Long, DeferralOutcome> ofPrepared = new HashMap<>();
    private final List<Long> released = new ArrayList<>();

    static LongStream seeds() {
        return Seeds.from(1, 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachMessageArrivesOnceOnTimeAndInOrderOrNeverIfItWasDropped(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 400; step++) {
            long number = random.nextInt(IDS);
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> scheduleAtSharedTime(number, 1L << (4 + random.nextInt(14)));
                case 4 ->
                    assertThat(prepare(OTHER, number, "shop"))
                            .isEqualTo(prepared.add(number) ? "OK" : "ALREADY_EXISTS");
                case 5 -> cancel(number);
                case 6 -> finish(number, random.nextBoolean());
                case 7 -> disturb(random.nextInt(4));
                default -> pass(random.nextInt(1 << random.nextInt(15)));
            }
        }
        pass(1 << 18);
        List.copyOf(prepared).forEach(number -> finish(number, false));
        assertThat(shards.liveBytes()).isZero();
    }

    private void scheduleAtSharedTime(long number, long stepMs) {
        long dueMs = (group.home().nowMs / stepMs + 1) * stepMs - 1 + stepMs;
        assertThat(defer(OTHER, number, Deferral.atTime("m" + number, dueMs)))
                .isEqualTo(scheduled.putIfAbsent(number, dueMs) == null ? "OK" : "ALREADY_EXISTS");
    }

    private void cancel(long number) {
        if (scheduled.remove(number) != null) {
            ofScheduled.put(number, CANCELLED);
        }
        assertThat(decide(OTHER, number, CANCEL)).isEqualTo(ofScheduled.getOrDefault(number, UNKNOWN));
    }

    private void finish(long number, boolean commit) {
        if (prepared.remove(number)) {
            ofPrepared.put(number, commit ? COMMITTED : ROLLED_BACK);
            released.addAll(commit ? List.of(number) : List.of());
        }
        assertThat(decide(OTHER, number, commit ? COMMIT : ROLL_BACK))
                .isEqualTo(ofPrepared.getOrDefault(number, UNKNOWN));
    }

    private List<Long> byDueTime() {
        return scheduled.keySet().stream()
                .sorted(Comparator.comparing(scheduled::get))
                .toList();
    }

    private void pass(long ms) {
        for (long number : byDueTime()) {
            if (scheduled.get(number) <= group.home().nowMs + ms) {
                scheduled.remove(number);
                ofScheduled.put(number, TOO_LATE);
                released.add(number);
            }
        }
        assertThat(after(ms)).isEqualTo(released);
        released.clear();
    }

    private void disturb(int how) {
        switch (how) {
            case 0 -> group.home().restart();
            case 1 -> shards.relocate(group.home());
            case 2 -> shards.move(GROUP, () -> {});
            default -> {
                shards.keep(GROUP, OTHER);
                group.home().restart();
                shards.undelete(GROUP, OTHER, QueueOptions.DEFAULT);
            }
        }
        assertThat(list(OTHER, Part.SCHEDULED)).isEqualTo(byDueTime());
        assertThat(list(OTHER, Part.PREPARED)).containsExactlyElementsOf(prepared);
    }
}
