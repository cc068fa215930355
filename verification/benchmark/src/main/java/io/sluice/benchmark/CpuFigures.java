package io.sluice.benchmark;

import io.sluice.local.LocalNode;
import java.io.IOException;

/** CPU time that a node and this JVM, which runs the clients, use from the start on. JIT compilers count apart. */
final class CpuFigures {
    private final LocalNode node;
    private final ThreadFigures nodeBefore;
    private final ThreadFigures clientsBefore;
    private final StolenTime stolen = StolenTime.now();
    private final long startNs = System.nanoTime();

    private CpuFigures(LocalNode node) throws IOException {
        this.node = node;
        this.nodeBefore = ofNode(node);
        this.clientsBefore = ofClients();
    }

    static CpuFigures start(LocalNode node) throws IOException {
        return new CpuFigures(node);
    }

    private static ThreadFigures ofNode(LocalNode node) throws IOException {
        return ThreadFigures.of(node.pid(), node.cpuNs());
    }

    private static ThreadFigures ofClients() throws IOException {
        return ThreadFigures.of(ProcessHandle.current());
    }

    /** @param prefix of each row's name @param messages that were confirmed since the start */
    void add(Medians medians, String prefix, long messages) throws IOException {
        double elapsedNs = System.nanoTime() - startNs;
        ThreadFigures server = ofNode(node).minus(nodeBefore);
        ThreadFigures clients = ofClients().minus(clientsBefore);
        double serverNs = server.cpuNs() - server.compilerNs();
        double clientNs = clients.cpuNs() - clients.compilerNs();
        medians.add(prefix + "server CPU a message", serverNs / messages, Medians::micros);
        medians.add(prefix + "server CPU, of one core", serverNs / elapsedNs, Medians::percent);
        medians.add(prefix + "the server's compilers beside that", server.compilerNs() / elapsedNs, Medians::percent);
        medians.add(prefix + "clients' CPU a message", clientNs / messages, Medians::micros);
        medians.add(prefix + "stolen by the host", stolen.partSince(), StolenTime::percent);
    }
}
