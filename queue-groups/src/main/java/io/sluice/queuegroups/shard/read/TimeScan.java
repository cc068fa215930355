package io.sluice.queuegroups.shard.read;

import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.machine.StreamLookup;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One step of a search by time: reads the runs of a lookup until each stream has its match.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class TimeScan implements StoredMessageReader.Receiver {
    private final StreamLookup lookup;
    private final List<Part> parts;
    private final LongSupplier nowMs;
    private final long beganMs;
    private int endedCursor = -1;

    TimeScan(StreamLookup lookup, LongSupplier nowMs) {
        this.lookup = lookup;
        this.parts = new ArrayList<>(lookup.parts());
        this.nowMs = nowMs;
        this.beganMs = nowMs.getAsLong();
    }

    /** Completes on any thread. */
    Future<StreamPage> from(StoredMessageReader reader) {
        var wanted = lookup.runs().stream()
                .map(found -> PageLoad.wanted(lookup, found))
                .toList();
        return reader.read(wanted, StoredMessageReader.Mode.COUNTED, this).map(done -> new StreamPage(parts));
    }

    @Override
    public boolean skips(int at) {
        return lookup.runs().get(at).cursor() == endedCursor;
    }

    @Override
    public boolean take(int at, @Nullable ByteBuffer messages) {
        StreamLookup.Found found = lookup.runs().get(at);
        if (messages == null || matches(found.cursor(), found.run(), messages)) {
            endedCursor = found.cursor();
        }
        return nowMs.getAsLong() - beganMs < PageLoad.PATIENCE_MS;
    }

    private boolean matches(int cursor, Run run, ByteBuffer messages) {
        long wantedMs = lookup.searchedMs(cursor);
        int position = 0;
        for (long offset = run.position(); offset < run.endPosition(); offset++) {
            long timeMs = KafkaOrigin.timestampMs(messages, position, run.publishedMs());
            if (timeMs >= wantedMs) {
                parts.set(cursor, parts.get(cursor).searched(offset, timeMs));
                return true;
            }
            position += MessageFormat.sizeBytes(messages, position);
        }
        parts.set(cursor, parts.get(cursor).searched(run.endPosition(), StreamRead.NO_TIME));
        return false;
    }
}
