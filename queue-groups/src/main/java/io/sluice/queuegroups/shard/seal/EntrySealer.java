package io.sluice.queuegroups.shard.seal;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import io.sluice.queuegroups.shard.seal.SealTrailer.Span;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The one place where bodies are encrypted: in a packed entry, before the log gets it. For each entry call {@link
 * #begin}, {@link #admits} and {@link #forEntry} for each command, then {@link #seal}.
 *
 * <p><em>Invariants:</em> encryption changes no size or position, so a machine needs no key.
 * <em>Confined to:</em> the shard's context.
 */
public final class EntrySealer {
    /** A span ends with the message that reaches this. A reader of one message decrypts its whole span. */
    private static final int MIN_SPAN_BYTES = 16 << 10;

    /** The same for a tenant with compression. Each span is compressed on its own, and a larger one shrinks more. */
    private static final int MIN_COMPRESSED_SPAN_BYTES = 64 << 10;

    private static final int MAX_SPANS_OF_COMMAND = 64;
    /** The maximum number of bytes that sealing adds to an entry with one command. */
    public static final int MAX_BYTES_FOR_ONE =
            SealTrailer.FIXED_BYTES + MAX_SPANS_OF_COMMAND * SealTrailer.SPAN_BYTES + KeyedDigests.BYTES;

    private final BooleanSupplier enabled;
    private final LongFunction<@Nullable SecretKey> tenantKeys;
    private final IntSupplier version;
    private final SecureRandom random = new SecureRandom();
    private final byte[] salt = new byte[SealTrailer.SALT_BYTES];
    private final Map<Long, SecretKey> entryKeys = new HashMap<>();
    private @Nullable SpanCipher cipher;
    private LongPredicate compresses = tenantId -> false;
    private boolean seals;
    private int maxSpans;

    /** @param version the format version in force in the shard */
    public EntrySealer(BooleanSupplier enabled, LongFunction<@Nullable SecretKey> tenantKeys, IntSupplier version) {
        this.version = version;
        this.enabled = enabled;
        this.tenantKeys = tenantKeys;
    }

    /** Makes this sealer compress the bodies of these tenants before it encrypts them. */
    public EntrySealer compressing(LongPredicate tenants) {
        compresses = tenants;
        return this;
    }

    /** Leaves every entry as it is. */
    public static EntrySealer off() {
        return new EntrySealer(() -> false, tenantId -> null, () -> 1);
    }

    /** How large a batch may be so that trailer and digests fit too, if each command counts as 256 bytes or more. */
    public static int maxBatchBytes(int maxEntryBytes) {
        return maxEntryBytes / 7 * 6;
    }

    public void begin() {
        entryKeys.clear();
        maxSpans = 0;
        seals = enabled.getAsBoolean();
        if (seals) {
            random.nextBytes(salt);
        }
    }

    /** False if the command must stay out of the entry, since its tenant has no key here, yet or any more. */
    public boolean admits(ShardCommand command) {
        if (!seals || !MessageArea.canHaveMessages(command.type(), command.flags())) {
            return true;
        }
        if (!entryKeys.containsKey(command.tenantId())) {
            SecretKey key = tenantKeys.apply(command.tenantId());
            if (key == null) {
                return false;
            }
            entryKeys.put(command.tenantId(), cipher().derive(key, salt));
        }
        maxSpans += Math.min(MAX_SPANS_OF_COMMAND, 1 + command.sizeBytes() / MIN_SPAN_BYTES);
        return true;
    }

    /** Returns an admitted command as it goes into the entry. */
    public ShardCommand forEntry(ShardCommand command) {
        SecretKey key = seals && KeyedDigests.needsOne(command) && FormatFeature.KEYED_DIGESTS.isIn(version.getAsInt())
                ? tenantKeys.apply(command.tenantId())
                : null;
        return key == null ? command : KeyedDigests.add(command, key, cipher());
    }

    /** Returns the number of bytes that {@link #seal} needs after the admitted commands. */
    public int trailerBytes() {
        return maxSpans == 0 ? 0 : SealTrailer.FIXED_BYTES + maxSpans * SealTrailer.SPAN_BYTES;
    }

    /**
     * Returns the entry for the log.
     *
     * @param target has a finished entry from 0 to its position, and {@link #trailerBytes} remaining
     */
    public ByteBuffer seal(ByteBuffer target) {
        List<Span> spans = maxSpans == 0 ? List.of() : spans(target.slice(0, target.position()));
        if (!spans.isEmpty()) {
            spans.replaceAll(
                    span -> cipher().seal(target, span, Objects.requireNonNull(entryKeys.get(span.tenantId()))));
            ShardEntry.markSealed(target);
            new SealTrailer(salt, spans).write(target);
        }
        return target.slice(0, target.position());
    }

    private List<Span> spans(ByteBuffer entry) {
        // A compressed span saves space only in an entry that is then compressed too.
        boolean fits = entry.remaining() + trailerBytes() <= CompressedEntry.MAX_PLAIN_BYTES;
        List<Span> spans = new ArrayList<>();
        CommandReader command = new CommandReader(entry);
        while (command.next()) {
            MessageArea area = MessageArea.of(command);
            int start = area.position();
            boolean compressed = fits && area.count() > 0 && compresses.test(command.tenantId());
            int minBytes = Math.max(
                    compressed ? MIN_COMPRESSED_SPAN_BYTES : MIN_SPAN_BYTES,
                    1 + (command.payloadEnd() - start) / MAX_SPANS_OF_COMMAND);
            int end = start;
            for (int left = area.count(); left > 0; left--) {
                end += MessageFormat.sizeBytes(entry, end);
                if (end - start >= minBytes || left == 1) {
                    spans.add(new Span(command.tenantId(), start, end, compressed, new byte[SealTrailer.TAG_BYTES]));
                    start = end;
                }
            }
        }
        return spans;
    }

    private SpanCipher cipher() {
        if (cipher == null) {
            cipher = new SpanCipher();
        }
        return cipher;
    }
}
