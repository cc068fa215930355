package io.sluice.benchmark.measure;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Runs a load that does not count, until the JIT compilers of this process and of all its children rest. */
public final class Warmup {
    /** A compiler never stops altogether, since rare tasks become hot one by one. */
    private static final double RESTING_PART = 0.05;

    private static final int ROUND_SECONDS = 6;
    private static final int MOST_ROUNDS = 40;

    @Option(
            names = "--warmup-seconds",
            description = "duration of the warm-up load before the first run (default: until the JIT compilers are"
                    + " idle)")
    private @Nullable Integer seconds;

    /** The work of a benchmark. */
    public interface Load {
        void run(int seconds) throws Exception;
    }

    /** Work that has its own length. */
    public interface Round {
        void run() throws Exception;
    }

    public void run(Load load) throws Exception {
        if (seconds == null) {
            untilRest(() -> load.run(ROUND_SECONDS));
        } else if (seconds > 0) {
            load.run(seconds);
        }
    }

    /** @param count null for as many as the compilers need */
    public static void rounds(@Nullable Integer count, Round round) throws Exception {
        if (count == null) {
            untilRest(round);
            return;
        }
        for (int done = 0; done < count; done++) {
            Report.progress("warm-up " + (done + 1) + " of " + count);
            round.run();
        }
    }

    public static void untilRest(Round round) throws Exception {
        long beganNs = System.nanoTime();
        for (int done = 0; done < MOST_ROUNDS; done++) {
            double part = busiestCompilerDuring(round);
            Report.progress("warm-up, " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs)
                    + " s: the busiest JVM compiles for " + StolenTime.percent(part) + " of the time");
            if (part < RESTING_PART) {
                return;
            }
        }
        Report.progress("the JIT compilers are not idle after " + MOST_ROUNDS + " rounds: measuring anyway");
    }

    private static double busiestCompilerDuring(Round round) throws Exception {
        Map<Long, Long> before = compilerNsByProcess();
        long startNs = System.nanoTime();
        round.run();
        long mostNs = compilerNsByProcess().entrySet().stream()
                .mapToLong(now -> now.getValue() - before.getOrDefault(now.getKey(), 0L))
                .max()
                .orElse(0);
        return mostNs / (double) (System.nanoTime() - startNs);
    }

    private static Map<Long, Long> compilerNsByProcess() throws IOException {
        ProcessHandle self = ProcessHandle.current();
        Map<Long, Long> used = new HashMap<>();
        for (ProcessHandle process :
                Stream.concat(Stream.of(self), self.descendants()).toList()) {
            used.put(process.pid(), ThreadFigures.of(process).compilerNs());
        }
        return used;
    }
}
