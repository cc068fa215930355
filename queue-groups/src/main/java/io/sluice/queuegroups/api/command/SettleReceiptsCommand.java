package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settles messages from pull receives, or changes their leases. It may come from any gateway, and may be repeated. If a
 * message is already settled or is now leased to another client, the machine ignores its settlement, and lists it as
 * {@code gone} in the response {@code ReceiptsSettled}.
 *
 * <p>Layout 1: {@code u32 count}, then for each settlement {@code u64 queueId, u64 subscriptionId, u64 tag, u64
 * position, u8 action, u64 delayMs}. The field {@code delayMs} also holds the {@link ReturnReason}. In layout 7,
 * {@link FailureReasons} may follow.
 */
public record SettleReceiptsCommand(List<Settlement> settlements, FailureReasons reasons) implements Payload {
    private static final int SETTLEMENT_BYTES = 41;

    public SettleReceiptsCommand(List<Settlement> settlements) {
        this(settlements, FailureReasons.NONE);
    }

    /**
     * The action for one message.
     *
     * @param tag the tag of the message's lease
     * @param position the message's position in its queue, by which the machine finds it after the lease has expired
     * @param delayMs with {@code REQUEUE}, the delay, or -1 for the queue's back-off. With an action that has no
     *     outcome, the time from now until the lease ends. It is always -1 if there is a reason
     */
    public record Settlement(
            long queueId,
            long subscriptionId,
            long tag,
            long position,
            Action action,
            ReturnReason reason,
            long delayMs) {
        public Settlement {
            delayMs = DelayField.delayMs(reason, delayMs);
        }

        public Settlement(long queueId, long subscriptionId, long tag, long position, Action action, long delayMs) {
            this(queueId, subscriptionId, tag, position, action, ReturnReason.NONE, delayMs);
        }

        private static Settlement read(PayloadReader in) {
            long queueId = in.i64();
            long subscriptionId = in.i64();
            long tag = in.i64();
            long position = in.i64();
            Action action = Action.read(in);
            long delayField = in.i64();
            ReturnReason reason = DelayField.reason(delayField);
            return new Settlement(queueId, subscriptionId, tag, position, action, reason, delayField);
        }
    }

    /** What happens to the message. The log stores the ordinal. */
    public enum Action {
        ACK(Outcome.ACK),
        REQUEUE(Outcome.REQUEUE),
        DISCARD(Outcome.DISCARD),
        RELEASE(Outcome.RELEASE),
        /** The message stays leased to the client, and the lease gets the new end. */
        EXTEND(null),
        /** Like {@link #EXTEND}, but it never shortens a lease, and never renews an expired one. From layout 6 on. */
        KEEP(null),
        /**
         * Like {@link #EXTEND}, but the lease ends no later than the queue's ack timeout after the delivery, and an
         * expired one stays expired. From layout 7 on.
         */
        RENEW(null);

        private static final Action[] ALL = values();

        private final @Nullable Outcome outcome;

        Action(@Nullable Outcome outcome) {
            this.outcome = outcome;
        }

        /** Returns the outcome that settles the message, or null if the message stays leased. */
        public @Nullable Outcome outcome() {
            return outcome;
        }

        private static Action read(PayloadReader in) {
            int wire = in.u8();
            if (wire >= ALL.length) {
                throw in.malformed("unknown action " + wire);
            }
            return ALL[wire];
        }
    }

    @Override
    public CommandType type() {
        return CommandType.SETTLE_RECEIPTS;
    }

    @Override
    public int layout() {
        if (reasons.count() > 0) {
            return FormatFeature.FAILURE_REASONS.since();
        }
        if (has(Action.RENEW)) {
            return FormatFeature.TIMED_PULLS.since();
        }
        return has(Action.KEEP) ? FormatFeature.KEPT_LEASES.since() : 1;
    }

    @Override
    public int flags() {
        return reasons.flags();
    }

    @Override
    public ByteBuffer rest() {
        return reasons.messages();
    }

    private boolean has(Action action) {
        return settlements.stream().anyMatch(each -> each.action() == action);
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(settlements.size());
        for (Settlement s : settlements) {
            out.i64(s.queueId())
                    .i64(s.subscriptionId())
                    .i64(s.tag())
                    .i64(s.position())
                    .u8(s.action().ordinal())
                    .i64(DelayField.encode(s.reason(), s.delayMs()));
        }
        reasons.write(out);
    }

    public static SettleReceiptsCommand read(PayloadReader in) {
        int count = in.count();
        List<Settlement> settlements = new ArrayList<>(Math.min(count, 16));
        for (int i = 0; i < count; i++) {
            Settlement s = Settlement.read(in);
            if (s.tag() < 1 || s.tag() == Long.MAX_VALUE || s.action().outcome() == null && s.delayMs() < 0) {
                throw in.malformed(s.toString());
            }
            settlements.add(s);
        }
        return new SettleReceiptsCommand(settlements, FailureReasons.read(in, count));
    }

    /** Returns the number of settlements in a SETTLE_RECEIPTS that is not in an entry. */
    public static int countOf(ShardCommand settle) {
        ByteBuffer head = settle.head();
        return (settle.flags() & FailureReasons.FLAG) == 0
                ? head.remaining() / SETTLEMENT_BYTES
                : head.getInt(head.position());
    }
}
