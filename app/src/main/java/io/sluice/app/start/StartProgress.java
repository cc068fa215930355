package io.sluice.app.start;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;

/**
 * Samples whether this process works, however little processor time it gets.
 *
 * <p>The process works if it loads classes, or if a thread is busy at two samples in a row and has run in between. A
 * thread is <em>busy</em> while it executes Java code, is queued for a processor, or accesses a file. The amount of
 * processor time would not do: an idle node's timers take more than a heavily throttled node gets.
 *
 * <p><em>Confined to:</em> the thread that waits, which does not count itself.
 */
final class StartProgress {
    /** The processor time of each thread that was busy at the last sample, by its id. */
    private Map<Long, Long> busyCpuNs = Map.of();

    private long classCount;

    /** Takes a sample, and returns whether the process has worked since the last one. */
    boolean hasAdvanced() {
        Map<Long, Long> before = busyCpuNs;
        long classesBefore = classCount;
        busyCpuNs = busyThreads();
        classCount = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        return classCount > classesBefore
                || busyCpuNs.entrySet().stream()
                        .anyMatch(thread -> thread.getValue() > before.getOrDefault(thread.getKey(), Long.MAX_VALUE));
    }

    private static Map<Long, Long> busyThreads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> busy = new HashMap<>();
        for (ThreadInfo thread : threads.dumpAllThreads(false, false, 1)) {
            if (isBusy(thread)) {
                busy.put(thread.getThreadId(), threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return busy;
    }

    /** Threads that wait for sockets, or inside the JVM, are runnable too. So is the thread that takes the sample. */
    private static boolean isBusy(ThreadInfo thread) {
        if (thread.getThreadState() != Thread.State.RUNNABLE || thread.getStackTrace().length == 0) {
            return false;
        }
        StackTraceElement top = thread.getStackTrace()[0];
        return !top.isNativeMethod() || top.getClassName().contains("File");
    }
}
