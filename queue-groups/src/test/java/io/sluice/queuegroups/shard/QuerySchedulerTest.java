package io.sluice.queuegroups.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class QuerySchedulerTest {
    private long nowMs;
    private final Contention contention = new Contention(() -> nowMs * 1_000_000);
    private final ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT);
    private final ArrayDeque<Runnable> worker = new ArrayDeque<>();
    private final Map<Long, Runnable> timers = new HashMap<>();
    private final List<Integer> answered = new ArrayList<>();
    private final QueryScheduler turns = new QueryScheduler(contention, this::withMachine, timers::put);

    @Test
    void groupsTakeTurnsWithoutAPauseWhileNoLightTenantWaits() {
        List.of(1, 1, 1, 1, 2).forEach(group -> ask(group, 10));
        work();
        assertThat(answered).containsExactly(1, 1, 2, 1, 1);
        assertThat(timers).isEmpty();
    }

    @Test
    void onlyGroupsWithSlowQuestionsPauseUnderContention() {
        contention.recordRequest(9);
        contention.stepTook(10_000_000);
        List.of(1, 1, 2, 2).forEach(group -> ask(group, group == 1 ? 10 : 0));
        work();
        assertThat(answered).containsExactly(1, 2, 2);

        timers.remove(30L).run();
        work();
        assertThat(answered).containsExactly(1, 2, 2, 1);
    }

    @Test
    void goesOnAfterAQuestionThatFailedAndOneThatWaitedTooLong() {
        Future<?> broken = turns.ask(1, any -> {
            throw new IllegalStateException("bug");
        });
        Future<?> late = turns.ask(1, any -> true);
        nowMs += 11_000;
        ask(1, 0);
        work();
        assertThat(broken.cause()).hasMessage("bug");
        assertThat(late.cause()).hasMessageContaining("Retry later");
        assertThat(answered).containsExactly(1);
    }

    private void ask(int group, long tookMs) {
        turns.ask(group, any -> nowMs += tookMs).onSuccess(done -> answered.add(group));
    }

    private Future<?> withMachine(Consumer<ShardMachine> task) {
        return Future.future(started -> worker.add(started::complete)).andThen(started -> task.accept(machine));
    }

    private void work() {
        while (!worker.isEmpty()) {
            assertThat(worker).hasSize(1);
            worker.remove().run();
        }
    }
}
