package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.MessageAlias;
import java.util.ArrayList;
import java.util.List;

/**
 * Acks messages of a stream for the subscription of a consumer, wherever they are: checked out to any client, waiting
 * for a redelivery, unread, or still scheduled. It can be repeated. The response is a number with the bit of each
 * {@link Problem} that occurred. The messages without a problem are acked in any case.
 *
 * <p>Layout 7: {@code u64 consumer, u32 epoch, u8 cumulative, u16 count}, then for each range {@code u64 first, u64
 * end}, then {@code u16 count} and each {@code u64 alias}.
 *
 * @param consumer the sender number of a consumer of the same origin. The command is refused once that has ended, so a
 *     late copy cannot ack what a later seek replays
 * @param cumulative whether no range is acked if one reaches beyond the end of the stream
 * @param aliases see {@link MessageAlias}
 */
public record AckOffsetsCommand(long consumer, int epoch, boolean cumulative, List<Range> ranges, List<Long> aliases)
        implements Payload {
    /** The maximum number of ranges, and that of aliases. */
    public static final int MAX_COUNT = 1_000;

    /** The offsets from {@code first} to before {@code end}. */
    public record Range(long first, long end) {}

    /** Why some messages are not acked. The ordinals are part of the response. */
    public enum Problem {
        BEYOND_END,
        /** The subscription or the stream has reached its limit of acks for unread or scheduled messages. */
        TOO_MANY,
        NO_HEAP,
        /** The stream has forgotten the offset of an alias, and the subscription has unacked messages that old. */
        FORGOTTEN_ALIAS;

        public long bit() {
            return 1L << ordinal();
        }
    }

    @Override
    public CommandType type() {
        return CommandType.ACK_OFFSETS;
    }

    @Override
    public int layout() {
        return FormatFeature.ACKS_BY_OFFSET.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(consumer).i32(epoch).u8(cumulative ? 1 : 0).u16(ranges.size());
        ranges.forEach(each -> out.i64(each.first).i64(each.end));
        out.u16(aliases.size());
        aliases.forEach(out::i64);
    }

    public static AckOffsetsCommand read(PayloadReader in) {
        long consumer = in.i64();
        int epoch = in.i32();
        boolean cumulative = in.u8() != 0;
        List<Range> ranges = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            Range range = new Range(in.i64(), in.i64());
            if (range.first < 1 || range.end <= range.first) {
                throw in.malformed("offsets from " + range.first + " to before " + range.end);
            }
            ranges.add(range);
        }
        List<Long> aliases = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            aliases.add(in.i64());
        }
        return in.endWith(new AckOffsetsCommand(consumer, epoch, cumulative, ranges, aliases));
    }

    private static int count(PayloadReader in) {
        int count = in.u16();
        if (count > MAX_COUNT) {
            throw in.malformed(count + " acks");
        }
        return count;
    }
}
