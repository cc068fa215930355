package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.CommandType;
import java.util.List;

/**
 * A reconnected client takes its consumer over, under a new epoch. Checked-out messages stay; those above
 * {@code lastTag} are sent again under their tags. Answered by {@code Resumed}, or {@code Failed NOT_FOUND} after the
 * grace.
 *
 * <p>Layout 1: {@code u64 oldOrigin, u64 oldSender, u64 lastTag}. In layout 5, with the flag 1, {@code u8 kind} and a
 * list of {@link ClientTags} follow.
 *
 * @param lastTag highest tag received, as the client counts
 * @param received by the client of a part lately. Its last gateway may have ended before it logged them
 */
public record AttachConsumerCommand(long oldOrigin, long oldSender, long lastTag, Kind kind, List<ClientTags> received)
        implements Payload {
    private static final int HAS_KIND = 1;

    /** What is taken over. The log has the ordinal. */
    public enum Kind {
        /** As {@link #WHOLE}, in layout 1. The answer is {@code Subscribed}. */
        UNDESCRIBED,
        /** A consumer whose tags are its client's. */
        WHOLE,
        /** See {@link SubscribeCommand#part}. */
        PART,
        /** A part whose client may have received messages that neither it nor its last gateway has named. */
        DOUBTFUL_PART;

        public boolean isPart() {
            return this == PART || this == DOUBTFUL_PART;
        }
    }

    public AttachConsumerCommand(long oldOrigin, long oldSender, long lastTag) {
        this(oldOrigin, oldSender, lastTag, Kind.UNDESCRIBED, List.of());
    }

    @Override
    public CommandType type() {
        return CommandType.ATTACH_CONSUMER;
    }

    @Override
    public int layout() {
        return kind == Kind.UNDESCRIBED ? 1 : FormatFeature.MERGED_CONSUMERS.since();
    }

    @Override
    public int flags() {
        return kind == Kind.UNDESCRIBED ? 0 : HAS_KIND;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(oldOrigin).i64(oldSender).i64(lastTag);
        if (kind != Kind.UNDESCRIBED) {
            ClientTagLists.write(received, out.u8(kind.ordinal()));
        }
    }

    public static AttachConsumerCommand read(PayloadReader in) {
        return in.whole(
                (in.flags() & HAS_KIND) == 0
                        ? new AttachConsumerCommand(in.i64(), in.i64(), in.i64())
                        : new AttachConsumerCommand(
                                in.i64(), in.i64(), in.i64(), in.constant(Kind.values()), ClientTagLists.read(in)));
    }
}
