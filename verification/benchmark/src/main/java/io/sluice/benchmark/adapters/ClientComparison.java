package io.sluice.benchmark.adapters;

import io.sluice.benchmark.brokers.PeerProgram;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** Runs the loads of one client library against several brokers in turn, and owns the programs that it starts. */
final class ClientComparison implements AutoCloseable {
    private final Options options;
    private final Medians medians;
    private final PeerProgram.Peer peer;
    private final Deque<PeerProgram> started = new ArrayDeque<>();

    /** @param client a program that is built on {@code peers/TimedLoad.java} */
    record Rival(String name, ProcessHandle broker, PeerProgram client) {}

    /** The client's response to a load. */
    record Moved(long count, long ns, long failureCount) {
        static Moved await(PeerProgram client) throws IOException {
            long[] numbers = Stream.of(client.await("moved").split(" "))
                    .mapToLong(Long::parseLong)
                    .toArray();
            return new Moved(numbers[0], numbers[1], numbers[2]);
        }

        double perSecond() {
            return count * 1e9 / ns;
        }
    }

    ClientComparison(Options options, Medians medians, PeerProgram.Peer peer) {
        this.options = options;
        this.medians = medians;
        this.peer = peer;
    }

    PeerProgram start(String program, String... arguments) throws IOException {
        PeerProgram process = new PeerProgram(options, peer, program, List.of(arguments));
        started.push(process);
        return process;
    }

    /** Divides the time among the loads, and records nothing. */
    static void warmUp(Rival rival, List<String> loads, int seconds) throws IOException {
        for (String load : loads) {
            rival.client.ask(load + " " + Math.max(1, seconds / loads.size()), "moved");
        }
    }

    /** Each run begins with another broker, since a broker may leave writes for the next one. */
    static <T> List<T> turns(List<T> rivals, int run) {
        List<T> turns = new ArrayList<>(rivals);
        Collections.rotate(turns, run);
        return turns;
    }

    /** Records the figures of each rival, and the ratio of the first one's rate to each other one's. */
    void compare(String load, List<Rival> rivals, int run) throws IOException {
        for (Rival rival : turns(rivals, run)) {
            measure(load, rival);
        }
        String first = load + ": " + rivals.get(0).name;
        for (Rival rival : rivals.subList(1, rivals.size())) {
            medians.add(
                    first + " ÷ " + rival.name,
                    medians.last(first) / medians.last(load + ": " + rival.name),
                    Medians::plain);
        }
    }

    private void measure(String load, Rival rival) throws IOException {
        CpuWatch cpu = CpuWatch.start(rival.broker);
        rival.client.tell(load + " " + options.seconds());
        Moved moved = Moved.await(rival.client);
        String figure = load + ": " + rival.name;
        medians.add(figure, moved.perSecond(), Medians::rate);
        medians.add(figure + ", CPU time per message", cpu.spent().workNs() / moved.count, Medians::micros);
        medians.add(figure + ", failed sends", moved.failureCount, count -> "" + (long) count);
        Report.progress(figure + " " + Medians.rate(moved.perSecond()));
    }

    @Override
    public void close() throws IOException {
        for (PeerProgram process : started) {
            process.close();
        }
    }
}
