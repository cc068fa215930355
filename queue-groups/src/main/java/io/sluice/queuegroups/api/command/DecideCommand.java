package io.sluice.queuegroups.api.command;

import io.sluice.protocol.Decision;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.queuegroups.api.CommandType;

/**
 * Cancels a scheduled message of a home group, or commits or rolls back a prepared one. The response is a number, as
 * for a redrive: the ordinal of a {@link DeferralOutcome}, plus {@link #UNCHANGED}.
 *
 * <p>Layout 6: {@code u64 queueId, u8 decision, u64 requestId, string id}. Layout 7 adds the decisions
 * from {@link Decision#MAKE_DUE} on.
 *
 * @param requestId random, and the same in each repeat. Once it has decided a message, it spares later ones
 */
public record DecideCommand(long queueId, Decision decision, String id, long requestId) implements Payload {
    /** The bit of the response that is set if the command has decided no message. */
    public static final long UNCHANGED = 1 << 8;

    @Override
    public CommandType type() {
        return CommandType.DECIDE;
    }

    @Override
    public int layout() {
        return decision.feature().since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).u8(decision.ordinal()).i64(requestId).string(id);
    }

    /** Decodes the response. */
    public static DeferralOutcome outcomeOf(long response) {
        return DeferralOutcome.values()[(int) (response & ~UNCHANGED)];
    }

    public static DecideCommand read(PayloadReader in) {
        long queueId = in.i64();
        int decision = in.u8();
        long requestId = in.i64();
        String id = in.string();
        in.end();
        if (decision >= Decision.values().length) {
            throw in.malformed("decision " + decision);
        }
        return new DecideCommand(queueId, Decision.values()[decision], id, requestId);
    }
}
