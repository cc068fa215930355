package io.sluice.connect.postgres;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.storage.MemoryOffsetBackingStore;
import org.jspecify.annotations.Nullable;

/** Debezium's offsets, in memory. They begin at the LSN of the connector's checkpoint. Debezium makes it by name. */
public final class SeededOffsets extends MemoryOffsetBackingStore {
    static final String START_LSN = "offset.storage.start.lsn";

    private @Nullable Object startLsn;

    @Override
    public void configure(WorkerConfig config) {
        startLsn = config.originals().get(START_LSN);
    }

    /** Without {@code lsn_proc}, Debezium does not search for its place within a transaction. */
    @Override
    public Future<Map<ByteBuffer, ByteBuffer>> get(Collection<ByteBuffer> keys) {
        if (startLsn != null) {
            byte[] seed =
                    ("{\"lsn\":" + startLsn + ",\"lsn_commit\":" + startLsn + "}").getBytes(StandardCharsets.UTF_8);
            executor.execute(() -> keys.forEach(key -> data.putIfAbsent(key, ByteBuffer.wrap(seed))));
        }
        return super.get(keys);
    }

    @Override
    public Set<Map<String, Object>> connectorPartitions(String connectorName) {
        return Set.of();
    }
}
