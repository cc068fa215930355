package io.sluice.queuegroups.shard.seal;

import io.sluice.log.api.LogReader;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.seal.SealTrailer.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongFunction;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The messages in a shard's log, and the one place where their bodies are decrypted.
 *
 * <p>A span is decrypted and decompressed when {@link EntryMessages#slice} first needs it, which may throw
 * {@link SealedBodyException}. So no tenant pays for the bodies of another, or depends on its key. Safe for any thread.
 */
public final class LoggedMessages {
    private final LogReader log;
    private final LongFunction<@Nullable SecretKey> tenantKeys;
    private final ThreadLocal<SpanCipher> ciphers = ThreadLocal.withInitial(SpanCipher::new);

    /** @param log returns plain entries; see {@link io.sluice.queuegroups.shard.compress.PlainEntries} */
    public LoggedMessages(LogReader log, LongFunction<@Nullable SecretKey> tenantKeys) {
        this.log = log;
        this.tenantKeys = tenantKeys;
    }

    /** As {@link LogReader#cached}. */
    public @Nullable EntryMessages cached(long index) {
        ByteBuffer entry = log.cached(index);
        return entry == null ? null : messagesOf(entry);
    }

    /** As {@link LogReader#read}. */
    public @Nullable EntryMessages read(long index) throws IOException {
        ByteBuffer entry = log.read(index);
        return entry == null ? null : messagesOf(entry);
    }

    private EntryMessages messagesOf(ByteBuffer entry) {
        if (!ShardEntry.isSealed(entry)) {
            return EntryMessages.of(entry);
        }
        // The log's own buffer may still go to a disk or a follower.
        ByteBuffer copy =
                ByteBuffer.allocate(entry.remaining()).put(entry.duplicate()).flip();
        return EntryMessages.of(copy, new Opening(copy));
    }

    /** Decrypts the spans of one copy of an entry in place, each once. */
    private final class Opening implements EntryMessages.Opener {
        private final ByteBuffer entry;
        private final SealTrailer trailer;
        private final int[] starts;
        private final BitSet opened = new BitSet();
        private @Nullable SecretKey lastKey;
        private long lastTenantId;

        Opening(ByteBuffer entry) {
            this.entry = entry;
            this.trailer = SealTrailer.read(entry);
            this.starts = trailer.spans().stream().mapToInt(Span::start).toArray();
        }

        @Override
        public synchronized void open(int start, int end) {
            int found = Arrays.binarySearch(starts, start);
            int at = start;
            for (int i = found >= 0 ? found : -found - 2; at < end; i++) {
                Span span = i < 0 || i >= starts.length ? null : trailer.spans().get(i);
                if (span == null
                        || span.start() < 0
                        || span.start() > at
                        || span.end() <= at
                        || span.end() > entry.limit()) {
                    throw new SealedBodyException("a sealed entry has no span for the message at " + at);
                }
                if (!opened.get(i)) {
                    ciphers.get().open(entry, span, key(span.tenantId()));
                    opened.set(i);
                }
                at = span.end();
            }
        }

        private SecretKey key(long tenantId) {
            if (lastKey == null || lastTenantId != tenantId) {
                SecretKey tenantKey = tenantKeys.apply(tenantId);
                if (tenantKey == null) {
                    throw new SealedBodyException("tenant " + tenantId
                            + " has no storage key here: it was purged, or this node is behind the control shard");
                }
                lastKey = ciphers.get().derive(tenantKey, trailer.salt());
                lastTenantId = tenantId;
            }
            return lastKey;
        }
    }
}
