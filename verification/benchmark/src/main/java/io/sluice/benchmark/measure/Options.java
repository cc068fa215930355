package io.sluice.benchmark.measure;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** What all benchmarks take. */
public final class Options {
    @Option(
            names = "--runs",
            defaultValue = "5",
            description = "number of measured runs, whose median is reported (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--seconds", defaultValue = "10", description = "length of a run (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(
            names = "--heap",
            defaultValue = "512m",
            description = "fixed heap of the server (default: ${DEFAULT-VALUE})")
    private String heap;

    @Option(
            names = "--folder",
            defaultValue = "target/bench",
            description = "directory in which the data directories are created (default: ${DEFAULT-VALUE})")
    private Path folder;

    @Option(names = "--jvm-flag", description = "a flag for the server's JVM, for example a profiler's agent")
    private List<String> jvmFlags = List.of();

    @Option(names = "--node-flag", description = "a flag for the node, for example --log-shards=1")
    private List<String> nodeFlags = List.of();

    public int runs() {
        return runs;
    }

    public int seconds() {
        return seconds;
    }

    public String heap() {
        return heap;
    }

    public Path folder() {
        return folder;
    }

    public List<String> jvmFlags() {
        return jvmFlags;
    }

    public List<String> nodeFlags() {
        return nodeFlags;
    }

    /** The machine in a line, for the record. */
    public static String machine() {
        Map<String, String> env = System.getenv();
        return Runtime.getRuntime().availableProcessors() + " cores, " + System.getProperty("os.name") + " "
                + System.getProperty("os.arch") + ", Java " + Runtime.version()
                + (env.containsKey("CI") ? ", in CI" : "");
    }
}
