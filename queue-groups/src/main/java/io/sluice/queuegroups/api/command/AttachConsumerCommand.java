package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * A reconnected client takes its consumer over, under a new epoch. Checked-out messages stay; those above
 * {@code lastTag} are sent again under their tags. Answered by {@code Subscribed}, or {@code Failed NOT_FOUND} after
 * the grace.
 *
 * <p>Layout 1: {@code u64 oldOrigin, u64 oldSender, u64 lastTag}.
 *
 * @param lastTag highest tag received
 */
public record AttachConsumerCommand(long oldOrigin, long oldSender, long lastTag) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.ATTACH_CONSUMER;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(oldOrigin).i64(oldSender).i64(lastTag);
    }

    public static AttachConsumerCommand read(PayloadReader in) {
        return in.whole(new AttachConsumerCommand(in.i64(), in.i64(), in.i64()));
    }
}
