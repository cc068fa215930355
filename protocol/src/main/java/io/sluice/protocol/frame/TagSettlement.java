package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction decides about deliveries to a consumer of the same connection.
 *
 * <p>On the wire: {@code u32 handle, u8 outcome, i64 delayMs, u64 firstTag, u64 lastTag}.
 *
 * @param handle of the consumer; one that is not open, such as 0, is a {@code CONFLICT}
 * @param outcome null for an ack, which is 0 on the wire; the others are as in {@link Nack}
 */
public record TagSettlement(int handle, Nack.@Nullable Outcome outcome, long delayMs, long firstTag, long lastTag) {

    /** Settlements of one transaction. */
    public static final int MAX_COUNT = 1024;

    /** Tags in all settlements of one transaction. */
    public static final int MAX_TAGS = 10_000;

    public static final int BYTES = 29;

    /** In place of a consumer's handle, see {@link #mark}. */
    public static final int PRESENCE = Integer.MAX_VALUE;

    /**
     * Sets the entry {@link io.sluice.protocol.PresenceState#markName} in the state of the connection's presence in the
     * producer's group, with the rest of the transaction. It is a {@code CONFLICT} without that presence.
     * {@link ChangePresence} removes the entry.
     */
    public static TagSettlement mark(long number) {
        return ack(PRESENCE, number, number);
    }

    public static TagSettlement ack(int handle, long firstTag, long lastTag) {
        return new TagSettlement(handle, null, /* delayMs= */ 0, firstTag, lastTag);
    }

    static List<TagSettlement> readAll(BodyReader in) {
        List<TagSettlement> all = new ArrayList<>();
        for (int left = in.count16("settlements", MAX_COUNT, BYTES); left > 0; left--) {
            TagSettlement read = new TagSettlement(
                    in.u32("settlement.handle"),
                    readOutcome(in),
                    in.i64("settlement.delayMs"),
                    in.u64("settlement.firstTag"),
                    in.u64("settlement.lastTag"));
            if (read.firstTag < 1 || read.lastTag < read.firstTag || read.delayMs < Nack.QUEUE_BACKOFF) {
                in.fail("a settlement needs 1 <= firstTag <= lastTag, and a delayMs of -1 or more, got " + read);
            }
            all.add(read);
        }
        return List.copyOf(all);
    }

    private static Nack.@Nullable Outcome readOutcome(BodyReader in) {
        int number = in.u8("settlement.outcome");
        if (number > Nack.Outcome.values().length) {
            in.fail("outcome must be 0 (ack), 1 (requeue), 2 (discard) or 3 (release), got " + number);
            return null;
        }
        return number == 0 ? null : Nack.Outcome.values()[number - 1];
    }

    static void writeAll(List<TagSettlement> all, ByteBuf out) {
        out.writeShort(all.size());
        for (TagSettlement each : all) {
            out.writeInt(each.handle).writeByte(each.outcome == null ? 0 : 1 + each.outcome.ordinal());
            out.writeLong(each.delayMs).writeLong(each.firstTag).writeLong(each.lastTag);
        }
    }
}
