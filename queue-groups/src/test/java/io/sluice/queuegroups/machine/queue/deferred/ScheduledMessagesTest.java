package io.sluice.queuegroups.machine.queue.deferred;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunsByPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link ScheduledMessages} with a sorted list, with enough messages to split and join chunks and blocks. */
class ScheduledMessagesTest {
    private ScheduledMessages scheduled = new ScheduledMessages();
    private final List<Run> model = new ArrayList<>();
    private int lastNumber;

    /** Message N has N as its position, log index and hash. */
    private void add(long dueMs) {
        int number = ++lastNumber;
        Run run = new Run(number, number, 0, 1, 9, Run.NEVER, 1, dueMs, 0, 0, number, 0, null, 0);
        int at = model.size();
        while (at > 0 && model.get(at - 1).readyMs() > dueMs) {
            at--;
        }
        model.add(at, run);
        assertThat(scheduled.add(run, dueMs, 1)).isTrue();
    }

    private void cancel(int at) {
        Run run = model.remove(at);
        assertThat(scheduled.remove(run.position())).isEqualTo(run);
        assertThat(scheduled.remove(run.position())).isNull();
    }

    private List<Run> page(Cursor after, int max) {
        return scheduled.page(after, max).stream().map(WaitingMessage::run).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 5_000})
    void messagesAreListedAndLeaveByDueTimeAndThenInTheOrderOfTheirArrival(int dueTimes) {
        Random random = new Random(dueTimes);
        for (int step = 1; step <= 6_000; step++) {
            if (model.isEmpty() || random.nextInt(10) < (step < 3_000 ? 8 : 3)) {
                add(1 + random.nextInt(dueTimes));
            } else {
                cancel(random.nextInt(model.size()));
            }
            if (step % 100 == 0 && !model.isEmpty()) {
                int at = random.nextInt(model.size());
                assertThat(page(
                                new Cursor(
                                        model.get(at).readyMs(), model.get(at).position()),
                                70))
                        .isEqualTo(model.stream().skip(at + 1L).limit(70).toList());
                poll(1 + random.nextInt(dueTimes), 1 + random.nextInt(50));
                assertThat(page(Cursor.START, Integer.MAX_VALUE)).isEqualTo(model);
                scheduled.verify();
            }
            if (step % 1_100 == 0) {
                relocateAndRestart();
            }
        }
        poll(dueTimes, Integer.MAX_VALUE);
        assertThat(List.of(scheduled.count(), scheduled.bytes(), scheduled.heapBytes()))
                .containsOnly(0L);
    }

    private void poll(long nowMs, int units) {
        List<Run> due = model.stream().filter(run -> run.readyMs() <= nowMs).toList();
        List<Run> polled = scheduled.pollDue(nowMs, new WorkBudget(units));
        assertThat(polled).isEqualTo(due.subList(0, polled.size()));
        assertThat(polled.size()).isBetween(Math.min(due.size(), Math.max(1, units / 4)), units);
        model.subList(0, polled.size()).clear();
    }

    private void relocateAndRestart() {
        scheduled.rewrite(chunk -> true, (run, replacement) -> replacement.accept(run.storedAt(run.index() * 3, 1)));
        model.replaceAll(run -> run.storedAt(run.index() * 3, 1));
        long heapBytes = scheduled.heapBytes();
        StateWriter out = new StateWriter();
        scheduled.write(out);
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 16);
        out.finish().forEach(snapshot::put);
        scheduled = ScheduledMessages.read(new StateReader(snapshot.flip()));
        assertThat(List.of(scheduled.bytes(), scheduled.heapBytes())).containsExactly(9L * model.size(), heapBytes);
    }

    @Test
    void theMessagesThatRemainAfterManyCancellationsStillShareChunks() {
        for (int dueMs = 1; dueMs <= 10_000; dueMs++) {
            add(dueMs);
        }
        for (int at = model.size() - 1; at >= 0; at--) {
            if (at % 40 != 0) {
                cancel(at);
            }
        }
        assertThat(scheduled.heapBytes()).isLessThan(110L * model.size());
    }

    @Test
    void aRelocationDecodesFewRunsWhateverTheirDueTimes() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            add(1 + random.nextInt(1_000_000));
        }
        List<Run> visited = new ArrayList<>();
        scheduled.forEachRun(chunk -> chunk.minIndex() <= 1_000 && chunk.maxIndex() >= 1_000, visited::add);
        assertThat(visited).hasSizeBetween(1, 2 * RunsByPosition.CHUNK_RUNS);
    }
}
