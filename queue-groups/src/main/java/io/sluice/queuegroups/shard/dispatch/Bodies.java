package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fetches message bodies for one dispatcher. It tries the recently used entries, then the log's tail cache, and finally
 * the disk, through the {@link StoredMessageReader}.
 *
 * <p>Several groups that wait for the same entry share one read. <em>Confined to:</em> one event loop.
 */
public final class Bodies {
    /**
     * A delivery that is a smaller share of its entry is copied, so that a slow client does not keep the whole entry in
     * memory.
     */
    private static final int COPY_BELOW_SHARE = 2;

    private final StoredMessageReader reader;
    private final DeliveryLocator locator;
    private final EntryCache cache;
    /** Entries from disk have their own, so that a replay does not evict those of live traffic. */
    private final EntryCache diskCache;

    private final Long2ObjectOpenHashMap<List<QueueGroupVerticle>> waiting = new Long2ObjectOpenHashMap<>();

    public Bodies(StoredMessageReader reader, DeliveryLocator locator, long cacheBytes) {
        this.locator = locator;
        this.reader = reader;
        this.cache = new EntryCache(cacheBytes);
        this.diskCache = new EntryCache(cacheBytes);
    }

    /** The entry if it is in memory, else null. */
    @Nullable
    EntryContent inMemory(long index) {
        EntryContent content = cache.get(index);
        content = content == null ? diskCache.get(index) : content;
        if (content == null) {
            EntryMessages entry = reader.cached(index);
            if (entry != null) {
                content = EntryContent.of(entry);
                cache.put(index, content);
            }
        }
        return content;
    }

    /**
     * Reads an entry for a delivery from disk, and then calls {@link QueueGroupVerticle#entryArrived}. If the entry is
     * already being read, the verticle joins that read. The read counts against the window that requested it first.
     *
     * @param following later deliveries, whose entries the same read puts into the cache as far as one slice allows
     */
    void read(
            long index,
            Effect.Deliver deliver,
            List<Effect.Deliver> following,
            QueueGroupVerticle verticle,
            DeliveryWindow window) {
        List<QueueGroupVerticle> waiters = waiting.get(index);
        if (waiters != null) {
            if (!waiters.contains(verticle)) {
                waiters.add(verticle);
            }
            return;
        }
        waiters = new ArrayList<>(1);
        waiters.add(verticle);
        waiting.put(index, waiters);
        verticle.stats().bodyRead();
        window.readBegan();
        long bytes = deliver.bytes()
                + following.stream()
                        .mapToLong(next -> BodyReaders.READ_BYTES + next.bytes())
                        .sum();
        reader.inTurn(verticle.tenantId(), bytes, log -> readNow(log, index, following, verticle, window));
    }

    /** Locates a delivery whose entry was released, at its tenant's cost. Completes on any thread. */
    Future<List<Effect.Deliver>> locate(QueueGroupVerticle verticle, long origin, Effect.Deliver deliver) {
        return reader.compute(verticle.tenantId(), () -> locator.locate(verticle.groupId(), origin, deliver));
    }

    private void readNow(
            LoggedMessages log,
            long index,
            List<Effect.Deliver> following,
            QueueGroupVerticle verticle,
            DeliveryWindow window) {

        Runnable taken = reader.threads().awaitRoom() ? reader.threads()::taken : () -> {};
        try {
            EntryMessages entry = log.read(index);
            if (entry == null) {
                verticle.onContext(() -> arrived(index, null, null, window), taken);
                return;
            }
            EntryContent content = EntryContent.of(entry);
            Map<Long, EntryContent> ahead =
                    readAhead(log, following, StoredMessageReader.TURN_BYTES - content.sizeBytes());
            verticle.onContext(
                    () -> {
                        ahead.forEach(diskCache::put);
                        arrived(index, content, null, window);
                    },
                    taken);
        } catch (IOException | RuntimeException e) {
            verticle.onContext(() -> arrived(index, null, e, window), taken);
        }
    }

    private Map<Long, EntryContent> readAhead(LoggedMessages log, List<Effect.Deliver> following, int maxBytes) {
        Map<Long, EntryContent> read = new LinkedHashMap<>();
        int leftBytes = maxBytes;
        for (int i = 0; i < following.size() && leftBytes > 0; i++) {
            long index = following.get(i).index();
            try {
                EntryContent content = EntryContent.of(StoredMessageReader.required(log.read(index)));
                read.put(index, content);
                leftBytes -= content.sizeBytes();
            } catch (IOException e) {
                // The entry is read again when its delivery is next, and a failure is reported then.
                break;
            }
        }
        return read;
    }

    private void arrived(
            long index, @Nullable EntryContent content, @Nullable Exception failure, DeliveryWindow window) {
        if (content != null) {
            diskCache.put(index, content);
        }
        try {
            Objects.requireNonNull(waiting.remove(index))
                    .forEach(verticle -> verticle.entryArrived(index, content, failure));
        } finally {
            window.readEnded();
        }
    }

    /** An entry with the byte positions of its messages. Immutable. */
    record EntryContent(EntryMessages messages, int sizeBytes) {
        static EntryContent of(EntryMessages entry) {
            return new EntryContent(entry, entry.sizeBytes());
        }

        ByteBuffer slice(int firstOrdinal, int count) {
            ByteBuffer slice = messages.slice(firstOrdinal, count);
            if ((long) slice.remaining() * COPY_BELOW_SHARE >= sizeBytes) {
                return slice;
            }
            return ByteBuffer.allocate(slice.remaining()).put(slice).flip().asReadOnlyBuffer();
        }
    }
}
