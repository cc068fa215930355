package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.RoutingChange;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions for a client's change of an exchange or binding, and records the change in the audit log. The
 * gateway calls it with a {@link Sender} callback that sends the change to the data shard. The gateway does the sending
 * so that the change stays in order with the client's other requests. Safe for any thread.
 */
@FunctionalInterface
public interface RoutingGuard {
    /**
     * Checks a change, calls the sender, and records the outcome.
     *
     * @param send called before this method returns, unless the key lacks a permission
     */
    Future<Answer> change(QueueAdmin.Caller caller, String group, RoutingChange change, Sender send);

    /** Sends one change to its shard. */
    @FunctionalInterface
    interface Sender {
        /**
         * Sends the change.
         *
         * @param onlyRepeats whether the change may only redeclare what exists. If it would create something, the shard
         *     must refuse it as {@code QUOTA_EXCEEDED}
         */
        Future<Answer> send(boolean onlyRepeats);

        /**
         * Sends the change, also if there is a denial. With a denial, the change succeeds only if it redeclares an
         * existing route, and is otherwise refused as {@code FORBIDDEN}.
         *
         * @param denial why the API key may not create the route, or null
         */
        default Future<Answer> sendUnless(@Nullable String denial) {
            return send(denial != null)
                    .map(answer -> denial != null && answer.refusal() == ErrorCode.QUOTA_EXCEEDED
                            ? Answer.refused(ErrorCode.FORBIDDEN, denial)
                            : answer);
        }
    }

    /**
     * The outcome of a change.
     *
     * @param refusal null if the change was applied
     * @param changed false if the shard reported that the change had no effect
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
