package io.sluice.queuegroups.shard.replica;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.machine.ApplyListener;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Times the commands that a leader applies, with one reading of the clock for each.
 *
 * <p>A command that seems slow counts with the thread's CPU time, which leaves out GC pauses and waits for a core. That
 * clock costs a system call, so it is read only once for each entry, and after such a command.
 *
 * <p><em>Confined to:</em> the shard's apply thread, except for {@link #drain}.
 */
public final class ApplyTimer implements ApplyListener {
    private final LongSupplier steadyNs;
    private final LongSupplier cpuNs;
    private final Map<Key, ApplySample> ofEntry = new LinkedHashMap<>();
    private final Queue<ApplySample> finished = new ConcurrentLinkedQueue<>();
    private @Nullable ApplySample last;
    private long lastNs;

    /** The thread's CPU time up to which commands have been counted. */
    private long countedCpuNs;

    private record Key(long tenantId, CommandType type) {}

    public ApplyTimer(LongSupplier steadyNs, LongSupplier cpuNs) {
        this.steadyNs = steadyNs;
        this.cpuNs = cpuNs;
    }

    /** Returns a clock of the calling thread's CPU time, or the steady clock if the JVM has none. */
    static LongSupplier cpuClock(LongSupplier steadyNs) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        boolean available = threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled();
        return available ? threads::getCurrentThreadCpuTime : steadyNs;
    }

    /** Call it with the machine locked, so that no tenant pays for the wait for the lock. */
    public void beginEntry() {
        lastNs = steadyNs.getAsLong();
        countedCpuNs = cpuNs.getAsLong();
    }

    @Override
    public void applied(long tenantId, CommandType type) {
        long nowNs = steadyNs.getAsLong();
        ApplySample sample = last;
        if (sample == null || sample.tenantId() != tenantId || sample.type() != type) {
            sample = ofEntry.computeIfAbsent(new Key(tenantId, type), key -> new ApplySample(key.tenantId, key.type));
            last = sample;
        }
        long tookNs = nowNs - lastNs;
        if (tookNs > ApplySample.ORDINARY_NS) {
            tookNs = Math.max(0, cpuNs.getAsLong() - countedCpuNs);
        }
        countedCpuNs += tookNs;
        sample.add(tookNs);
        lastNs = nowNs;
    }

    public void endEntry() {
        finished.addAll(ofEntry.values());
        ofEntry.clear();
        last = null;
    }

    /** Hands over each sample of the finished entries once. Any thread. */
    public void drain(Consumer<ApplySample> taker) {
        for (ApplySample next = finished.poll(); next != null; next = finished.poll()) {
            taker.accept(next);
        }
    }
}
