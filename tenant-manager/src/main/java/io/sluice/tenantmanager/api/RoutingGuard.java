package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.RoutingChange;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * Takes the exchanges and bindings of clients through the checks and the audit log of every change. The gateway sends
 * the command itself, so that it keeps its place among the client's other requests. Safe for any thread.
 */
@FunctionalInterface
public interface RoutingGuard {
    /**
     * Checks a change, has it sent, and records it.
     *
     * @param send called before this method returns, unless the key lacks a permission
     */
    Future<Answer> change(QueueAdmin.Caller caller, String group, RoutingChange change, Sender send);

    /** Brings one change to its shard. */
    @FunctionalInterface
    interface Sender {
        /** @param onlyRepeats whether the shard is to refuse it as {@code QUOTA_EXCEEDED} if it would make something */
        Future<Answer> send(boolean onlyRepeats);

        /** A key may repeat a route that it may not make. @param denial why it may not, or null */
        default Future<Answer> sendUnless(@Nullable String denial) {
            return send(denial != null)
                    .map(answer -> denial != null && answer.refusal() == ErrorCode.QUOTA_EXCEEDED
                            ? Answer.refused(ErrorCode.FORBIDDEN, denial)
                            : answer);
        }
    }

    /**
     * What became of a change.
     *
     * @param refusal null if it was applied
     * @param changed false if the shard is known to have had it already
     */
    record Answer(@Nullable ErrorCode refusal, String message, boolean changed) {
        public static Answer applied(boolean changed) {
            return new Answer(null, "", changed);
        }

        public static Answer refused(ErrorCode code, String message) {
            return new Answer(code, message, false);
        }
    }
}
