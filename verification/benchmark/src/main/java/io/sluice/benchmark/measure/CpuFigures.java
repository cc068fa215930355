package io.sluice.benchmark.measure;

import io.sluice.local.LocalNode;
import java.io.IOException;

/** CPU time that a node and this JVM, which runs the clients, use from the start on. JIT compilers count apart. */
public final class CpuFigures {
    private final CpuWatch node;
    private final CpuWatch clients;
    private final StolenTime stolen = StolenTime.now();
    private final long startNs = System.nanoTime();

    private CpuFigures(LocalNode node) throws IOException {
        this.node = CpuWatch.start(node);
        this.clients = CpuWatch.start(ProcessHandle.current());
    }

    public static CpuFigures start(LocalNode node) throws IOException {
        return new CpuFigures(node);
    }

    /** @param prefix of each row's name @param messages that were confirmed since the start */
    public void add(Medians medians, String prefix, long messages) throws IOException {
        double elapsedNs = System.nanoTime() - startNs;
        CpuWatch.Spent server = node.spent();
        double clientNs = clients.spent().workNs();
        medians.add(prefix + "server CPU per message", server.workNs() / messages, Medians::micros);
        medians.add(prefix + "server CPU, of one core", server.workNs() / elapsedNs, Medians::percent);
        medians.add(prefix + "the server's compilers beside that", server.compilerNs() / elapsedNs, Medians::percent);
        medians.add(prefix + "clients' CPU per message", clientNs / messages, Medians::micros);
        medians.add(prefix + "stolen by the host", stolen.partSince(), StolenTime::percent);
    }
}
