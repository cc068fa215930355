package io.sluice.config;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The memory and the open file limit of this process, by which limits are chosen and checked.
 * @param heapBytes the maximum heap
 * @param directBytes the maximum direct memory, which equals the heap unless {@code -XX:MaxDirectMemorySize} is set
 * @param maxOpenFiles the limit of open files, or {@link Long#MAX_VALUE} if there is none
 */
public record ProcessResources(long heapBytes, long directBytes, long maxOpenFiles) {
    private static final String MAX_CONNECTIONS = "gateway.maxConnections";
    private static final int USUAL_CONNECTIONS = 20_000;
    private static final int LEAST_CONNECTIONS = 16;
    /** An idle connection takes 15 to 20 kB of heap: all of them together a third of it at most. */
    private static final int HEAP_BYTES_PER_CONNECTION = 64 << 10;
    /** Jar files, listeners, the other nodes, and the log's first segments. */
    private static final int RESERVED_FILES = 500;
    /** Each log keeps some segments open, and a large node has many logs. */
    private static final int RESERVED_SHARE = 8;

    /** Returns the resources of a process with this heap, the default direct memory, and no limit of open files. */
    public static ProcessResources ofHeap(long bytes) {
        return new ProcessResources(bytes, bytes, Long.MAX_VALUE);
    }

    /** Returns the maximum number of client sockets that leaves enough files for the log and the cluster. */
    private long mostConnections() {
        return Math.max(LEAST_CONNECTIONS, maxOpenFiles - maxOpenFiles / RESERVED_SHARE - RESERVED_FILES);
    }

    /** Fills in the number of connections if it is not configured, and lowers one that the files do not allow. */
    void chooseConnections(Map<String, Object> values, Map<String, RawValue> raws, List<String> warnings) {
        int wanted = (Integer) Objects.requireNonNull(values.get(MAX_CONNECTIONS));
        if (wanted == 0) {
            long byFiles = mostConnections();
            long byHeap = Math.max(LEAST_CONNECTIONS, heapBytes / HEAP_BYTES_PER_CONNECTION);
            long most = Math.min(USUAL_CONNECTIONS, Math.min(byFiles, byHeap));
            values.put(MAX_CONNECTIONS, (int) most);
            raws.put(MAX_CONNECTIONS, RawValue.of("0", reason(most, byFiles)));
        } else if (wanted > mostConnections()) {
            warnings.add(("%s is lowered from %d to %d: the rest of the %d files (ulimit -n) is for the log and the"
                            + " cluster; raise that limit, or leave this setting out")
                    .formatted(MAX_CONNECTIONS, wanted, mostConnections(), maxOpenFiles));
            values.put(MAX_CONNECTIONS, (int) mostConnections());
            raws.put(MAX_CONNECTIONS, RawValue.of("0", "lowered to the limit of " + maxOpenFiles + " open files"));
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
