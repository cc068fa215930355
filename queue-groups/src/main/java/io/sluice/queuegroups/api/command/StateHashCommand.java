package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Has replicas compare their states: each compares the leader's hash with its own, then takes the hash of its state now
 * for the next time. A replica that hashes in another form does not compare. Concerns the whole shard.
 *
 * <p>Layout 1: {@code u16 form, u64 index, u64 hash}.
 *
 * @param form which bytes of the state are hashed, and how; see {@link #FORM}
 * @param index of the leader's previous STATE_HASH; 0 for the first
 * @param hash that it left
 */
public record StateHashCommand(int form, long index, long hash) implements Payload {
    /** Another number whenever the hashed bytes change, so that releases side by side do not differ by it. */
    public static final int FORM = 1;

    @Override
    public CommandType type() {
        return CommandType.STATE_HASH;
    }

    @Override
    public void write(PayloadWriter out) {
        out.u16(form).i64(index).i64(hash);
    }

    public static StateHashCommand read(PayloadReader in) {
        return in.whole(new StateHashCommand(in.u16(), in.i64(), in.i64()));
    }
}
