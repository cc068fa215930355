package io.sluice.queuegroups.shard.append;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.shard.replica.ApplyTimer;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The real fair queue and proposer on a fake clock, before a log in which each command names its apply time. */
final class TimedShard implements Proposer.Listener {
    static final long MILLI_NS = 1_000_000;

    long nowNs;
    long commitNs = MILLI_NS;
    boolean charges = true;
    final Map<Long, Long> usedNs = new HashMap<>();
    final Map<Long, Integer> weights = new HashMap<>();
    final HeavyTenants heavy = new HeavyTenants(new Contention(() -> nowNs, this::weight));

    /** The thread waits this long for a core in each command. */
    long offCoreNs;

    private long cpuNs;
    private long applyThreadNs;
    private long lastApplyNs;
    private long eventCount;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::number));
    final FairQueue queue = new FairQueue(16 << 10, this::weight, heavy);
    private final Vertx vertx = ProposerTest.fake(Vertx.class, call -> schedule((Long) call[0] * MILLI_NS, call[1]));
    private final Proposer proposer = new Proposer(
            ProposerTest.fake(Context.class, call -> call == null ? vertx : schedule(0, call[0])),
            ProposerTest.fake(ReplicatedLog.class, call -> call == null ? 0L : append((ByteBuffer) call[0])),
            queue,
            new Proposer.Limits(256 << 10, 2, 5 * 256 << 10),
            () -> nowNs / MILLI_NS,
            this);

    private record Event(long atNs, long number, Runnable task) {}

    /** Sends commands at once, and runs the task when the last one is applied. */
    void send(long tenantId, CommandType type, int count, long applyNs, Runnable then) {
        ShardCommand command = new ShardCommand(
                type,
                type == CommandType.TRANSACT ? 5 : 1,
                0,
                tenantId,
                5,
                0,
                applyNs,
                ByteBuffer.allocate(60),
                ByteBuffer.allocate(0));
        for (int i = 1; i <= count; i++) {
            queue.add(new Pending(command, i < count ? failure -> {} : failure -> after(0, then)));
        }
        proposer.pump();
    }

    void after(long delayNs, Runnable task) {
        events.add(new Event(nowNs + delayNs, eventCount++, task));
    }

    void run(long durationMs) {
        long endNs = nowNs + durationMs * MILLI_NS;
        while (!events.isEmpty() && events.peek().atNs <= endNs) {
            Event next = events.remove();
            nowNs = next.atNs;
            next.task.run();
        }
        nowNs = endNs;
    }

    private int weight(long tenantId) {
        return weights.getOrDefault(tenantId, 1);
    }

    private Object schedule(long delayNs, Object handler) {
        after(delayNs, () -> ((Handler<?>) handler).handle(null));
        return 0L;
    }

    /** The proxy hands the future to the proposer. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private Object append(ByteBuffer entry) {
        long startNs = Math.max(applyThreadNs, nowNs + commitNs);
        applyThreadNs = startNs;
        ApplyTimer timer = new ApplyTimer(() -> applyThreadNs, () -> cpuNs);
        timer.beginEntry();
        for (CommandReader command = new CommandReader(entry); command.next(); ) {
            applyThreadNs += command.sender() + offCoreNs;
            cpuNs += command.sender();
            timer.applied(command.tenantId(), command.type());
        }
        timer.endEntry();
        CompletableFuture<Long> index = new CompletableFuture<>();
        after(applyThreadNs - nowNs, () -> {
            lastApplyNs = nowNs - startNs;
            timer.drain(sample -> {
                usedNs.merge(sample.tenantId(), sample.totalNs(), Long::sum);
                if (charges) {
                    queue.charge(sample);
                }
            });
            index.complete(1L);
        });
        return index;
    }

    @Override
    public long lastApplyNs() {
        return lastApplyNs;
    }

    @Override
    public void completed(List<Pending> commands, Proposer.Entry entry, @Nullable Throwable failure) {
        commands.forEach(each -> each.done().done(failure));
    }
}
