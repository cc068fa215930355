package io.sluice.app;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Map;

/**
 * The system calls {@code sched_getattr} and {@code sched_setattr}.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class LinuxScheduler {
    /** The number of {@code sched_setattr} by processor; that of {@code sched_getattr} is the next one. */
    private static final Map<String, Long> SET_CALLS = Map.of("amd64", 314L, "aarch64", 274L);

    // The layout of struct sched_attr.
    private static final int ATTRIBUTE_BYTES = 48;
    private static final int POLICY_AT = 4;
    private static final int NICE_AT = 16;
    private static final int SLICE_AT = 24;

    private static final int USUAL_POLICY = 0;

    private final MemorySegment attributes = Arena.ofAuto().allocate(ATTRIBUTE_BYTES, Long.BYTES);
    private final long setCall = SET_CALLS.getOrDefault(System.getProperty("os.arch"), -1L);
    private final MethodHandle syscall;

    LinuxScheduler() throws IOException {
        Linker linker = Linker.nativeLinker();
        MemorySegment function = linker.defaultLookup()
                .find("syscall")
                .orElseThrow(() -> new IOException("the C library has no function syscall"));
        this.syscall = linker.downcallHandle(
                function, FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG));
    }

    static boolean isAvailable() {
        return System.getProperty("os.name").equals("Linux") && SET_CALLS.containsKey(System.getProperty("os.arch"));
    }

    /**
     * Leaves a thread alone for which the operator has chosen another policy.
     *
     * @param nicer added to its nice value
     * @param sliceNs 0 for the system's default
     */
    void change(int threadId, int nicer, long sliceNs) throws IOException {
        call("sched_getattr", setCall + 1, threadId, ATTRIBUTE_BYTES);
        if (attributes.get(JAVA_INT, POLICY_AT) == USUAL_POLICY) {
            attributes.set(JAVA_INT, NICE_AT, attributes.get(JAVA_INT, NICE_AT) + nicer);
            attributes.set(JAVA_LONG, SLICE_AT, sliceNs);
            call("sched_setattr", setCall, threadId, 0);
        }
    }

    private void call(String name, long number, long threadId, long sizeOrFlags) throws IOException {
        long result;
        try {
            result = (long) syscall.invokeExact(number, threadId, attributes, sizeOrFlags, 0L);
        } catch (Throwable e) {
            throw new IOException(name + " cannot be called", e);
        }
        if (result != 0) {
            throw new IOException("the system refuses " + name);
        }
    }
}
