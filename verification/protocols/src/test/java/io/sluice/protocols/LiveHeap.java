package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bytes of a node's objects after a full collection. */
record LiveHeap(Map<String, Long> bytesByClass) {
    /** Otherwise the serial collector leaves some garbage in place, and the buffers that libraries cache. */
    static final List<String> JVM_FLAGS = List.of("-XX:MarkSweepDeadRatio=0", "-XX:SoftRefLRUPolicyMSPerMB=0");

    private static final Pattern ROW = Pattern.compile("\\d+: +\\d+ +(\\d+) +(\\S+)");
    private static final int SHOWN_CLASSES = 20;

    /**
     * The smallest sample counts, since garbage only adds to one. A soft reference that was just used outlives the
     * first collection, and the JVM skips a collection while native code holds an array.
     */
    private static final int SAMPLES = 3;

    static LiveHeap of(LocalNode node) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(jcmd, String.valueOf(node.pid()), "GC.class_histogram\n".repeat(SAMPLES))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        List<LiveHeap> samples = Stream.of(output.split("#instances"))
                .skip(1)
                .map(LiveHeap::parse)
                .toList();
        assertThat(samples).as(output).hasSize(SAMPLES);
        return Collections.min(samples, Comparator.comparingLong(LiveHeap::bytes));
    }

    private static LiveHeap parse(String histogram) {
        return new LiveHeap(ROW.matcher(histogram)
                .results()
                .collect(Collectors.toMap(row -> row.group(2), row -> Long.valueOf(row.group(1)), Long::sum)));
    }

    LiveHeap minus(LiveHeap earlier) {
        Map<String, Long> grown = new HashMap<>(bytesByClass);
        earlier.bytesByClass.forEach((name, bytes) -> grown.merge(name, -bytes, Long::sum));
        return new LiveHeap(grown);
    }

    long bytes() {
        return bytesByClass.values().stream().mapToLong(Long::longValue).sum();
    }

    /** A line for each of the largest classes, with its bytes divided by {@code count}. */
    String largestClasses(int count) {
        return bytesByClass.entrySet().stream()
                .sorted(Comparator.comparingLong(row -> -Math.abs(row.getValue())))
                .limit(SHOWN_CLASSES)
                .map(row -> "%8d %s%n".formatted(row.getValue() / count, row.getKey()))
                .collect(Collectors.joining());
    }
}
