package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * A step of a group's hold, before it goes to another shard.
 *
 * <p>Layout 1: {@code u64 moveId, u8 step}.
 */
public record HoldGroupCommand(long moveId, Step step) implements Payload {
    /** What becomes of the hold. */
    public enum Step {
        /** From here on the group does not change. */
        HOLD(0),
        /** From here on it may be adopted elsewhere. */
        SEAL(1),
        /** It goes on here; refused once it is sealed. */
        LIFT(2),
        /** It goes on here though it was sealed: the other shard said that it forgot it. */
        LIFT_SEALED(3);

        private final int wire;

        Step(int wire) {
            this.wire = wire;
        }

        private static Step read(PayloadReader in) {
            int wire = in.u8();
            for (Step step : values()) {
                if (step.wire == wire) {
                    return step;
                }
            }
            throw in.malformed("unknown step " + wire);
        }
    }

    @Override
    public CommandType type() {
        return CommandType.HOLD_GROUP;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(moveId).u8(step.wire);
    }

    public static HoldGroupCommand read(PayloadReader in) {
        return in.whole(new HoldGroupCommand(in.i64(), Step.read(in)));
    }
}
