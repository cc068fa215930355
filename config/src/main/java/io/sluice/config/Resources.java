package io.sluice.config;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the process has, to choose and check limits by.
 *
 * @param heapBytes the largest heap
 * @param directBytes most direct memory; as much as the heap unless {@code -XX:MaxDirectMemorySize} says otherwise
 * @param maxOpenFiles the limit of open files; {@link Long#MAX_VALUE} where there is none
 */
public record Resources(long heapBytes, long directBytes, long maxOpenFiles) {
    private static final String MAX_CONNECTIONS = "gateway.maxConnections";
    private static final int USUAL_CONNECTIONS = 20_000;
    private static final int LEAST_CONNECTIONS = 16;
    /** An idle connection takes 15 to 20 kB of heap: all of them together a third of it at most. */
    private static final int HEAP_BYTES_PER_CONNECTION = 64 << 10;
    /** Jar files, listeners, the other nodes, and the log's first segments. */
    private static final int RESERVED_FILES = 500;
    /** Each log keeps some segments open, and a large node has many logs. */
    private static final int RESERVED_SHARE = 8;

    /** With direct memory as the JVM has it by default, and any number of open files. */
    public static Resources ofHeap(long bytes) {
        return new Resources(bytes, bytes, Long.MAX_VALUE);
    }

    /** Client sockets that leave enough files for the log and the cluster. */
    private long mostConnections() {
        return Math.max(LEAST_CONNECTIONS, maxOpenFiles - maxOpenFiles / RESERVED_SHARE - RESERVED_FILES);
    }

    /** Fills in the number of connections if it is not configured, and lowers one that the files do not allow. */
    void chooseConnections(Map<String, Object> values, Map<String, Raw> raws, List<String> warnings) {
        int wanted = (Integer) Objects.requireNonNull(values.get(MAX_CONNECTIONS));
        if (wanted == 0) {
            long byFiles = mostConnections();
            long byHeap = Math.max(LEAST_CONNECTIONS, heapBytes / HEAP_BYTES_PER_CONNECTION);
            long most = Math.min(USUAL_CONNECTIONS, Math.min(byFiles, byHeap));
            values.put(MAX_CONNECTIONS, (int) most);
            raws.put(MAX_CONNECTIONS, Raw.of("0", reason(most, byFiles)));
        } else if (wanted > mostConnections()) {
            warnings.add(("%s is lowered from %d to %d: the rest of the %d files (ulimit -n) is for the log and the"
                            + " cluster; raise that limit, or leave this setting out")
                    .formatted(MAX_CONNECTIONS, wanted, mostConnections(), maxOpenFiles));
            values.put(MAX_CONNECTIONS, (int) mostConnections());
            raws.put(MAX_CONNECTIONS, Raw.of("0", "lowered to the limit of " + maxOpenFiles + " open files"));
        }
    }

    private String reason(long chosen, long byFiles) {
        if (chosen == USUAL_CONNECTIONS) {
            return "default";
        }
        return chosen == byFiles
                ? "chosen by the limit of " + maxOpenFiles + " open files"
                : "chosen by the heap of " + (heapBytes >> 20) + " MB";
    }
}
