package io.sluice.benchmark.measure;

import io.sluice.local.LocalNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The CPU time that some processes use from the start of the watch on. Their JIT compilers count apart. */
public final class CpuWatch {
    private final Supplier<List<ProcessHandle>> processes;
    private final Map<Long, ThreadFigures> before = new HashMap<>();

    /** @param workNs without the compilers */
    public record Spent(double workNs, double compilerNs, long wakeUps) {}

    private CpuWatch(Supplier<List<ProcessHandle>> processes) throws IOException {
        this.processes = processes;
        for (ProcessHandle process : processes.get()) {
            before.put(process.pid(), ThreadFigures.of(process));
        }
    }

    public static CpuWatch start(ProcessHandle process) throws IOException {
        return new CpuWatch(() -> List.of(process));
    }

    public static CpuWatch start(LocalNode node) throws IOException {
        return start(
                ProcessHandle.of(node.pid()).orElseThrow(() -> new IOException("the node has ended: see its log")));
    }

    public static CpuWatch startWithChildren(List<ProcessHandle> parents) throws IOException {
        return new CpuWatch(() -> parents.stream()
                .flatMap(parent -> Stream.concat(Stream.of(parent), parent.descendants()))
                .toList());
    }

    public Spent spent() throws IOException {
        long allNs = 0;
        long compilerNs = 0;
        long wakeUps = 0;
        for (ProcessHandle process : processes.get()) {
            ThreadFigures now = ThreadFigures.of(process);
            ThreadFigures then = before.get(process.pid());
            ThreadFigures used = then == null ? now : now.minus(then);
            allNs += used.cpuNs();
            compilerNs += used.compilerNs();
            wakeUps += used.wakeUps();
        }
        return new Spent((double) (allNs - compilerNs), (double) compilerNs, wakeUps);
    }
}
