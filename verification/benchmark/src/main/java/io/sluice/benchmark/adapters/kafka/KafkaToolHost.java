package io.sluice.benchmark.adapters.kafka;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Runs Kafka's tools in one JVM, so that they stay compiled. Each line of input starts one, on a thread of its own. */
public final class KafkaToolHost {
    /** Between a tool's name and each of its arguments. */
    static final String SEPARATOR = "\t";

    /** The line that is printed when a tool has returned. */
    static final String ENDED = "ended";

    private KafkaToolHost() {}

    public static void main(String[] args) {
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> new Thread(() -> run(line.split(SEPARATOR, -1)), "tool").start());
        System.exit(0);
    }

    private static void run(String[] words) {
        try {
            Class.forName("org.apache.kafka.tools." + words[0])
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
        } catch (ReflectiveOperationException e) {
            System.out.println(words[0] + " has failed: " + (e.getCause() == null ? e : e.getCause()));
        } finally {
            System.out.println(ENDED);
        }
    }
}
