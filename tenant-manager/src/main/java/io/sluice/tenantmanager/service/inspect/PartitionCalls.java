package io.sluice.tenantmanager.service.inspect;

import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends one query or command for each partition of a queue to its data shard, with a timeout. Different shards are
 * called in parallel. Each shard gets one call at a time, since it applies no log entries while it serves a query. Safe
 * for any thread.
 */
public final class PartitionCalls {
    /** How long a call waits for the response of its shard. */
    public static final long TIMEOUT_MS = 5_000;

    private PartitionCalls() {}

    /** The failure of a call, with the group whose shard did not respond. */
    public static final class NoResponse extends RuntimeException {
        private static final long serialVersionUID = 1;

        public final transient GroupRecord group;

        NoResponse(GroupRecord group, Throwable cause) {
            super(cause.getMessage(), cause, false, false);
            this.group = group;
        }
    }

    /**
     * Returns the responses in the order of the parts. If a shard does not respond, the future fails after the calls to
     * the other shards have ended.
     */
    public static <T> Future<List<T>> each(List<QueuePart> parts, Function<QueuePart, Future<T>> call) {
        return each(parts, QueuePart::group, call);
    }

    public static <P, T> Future<List<T>> each(
            List<P> parts, Function<P, GroupRecord> groupOf, Function<P, Future<T>> call) {
        Map<Integer, Future<T>> lastInShard = new HashMap<>();
        List<Future<T>> answers = new ArrayList<>();
        for (P part : parts) {
            GroupRecord group = groupOf.apply(part);
            Future<T> answer = lastInShard
                    .getOrDefault(group.shard(), Future.succeededFuture())
                    .compose(earlier -> withTimeout(group, call.apply(part)));
            lastInShard.put(group.shard(), answer);
            answers.add(answer);
        }
        return Future.join(answers)
                .map(all -> answers.stream().map(Future::result).toList());
    }

    public static <T> Future<T> withTimeout(GroupRecord group, Future<T> answer) {
        return attributeFailure(group, answer.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS));
    }

    /** Wraps a failure in {@link NoResponse}, so that {@code Requester.shardUnavailable} names this group. */
    public static <T> Future<T> attributeFailure(GroupRecord group, Future<T> answer) {
        return answer.recover(failure -> Future.failedFuture(new NoResponse(group, failure)));
    }
}
