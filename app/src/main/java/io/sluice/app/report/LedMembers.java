package io.sluice.app.report;

import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.MembershipException;
import io.sluice.log.api.MembershipException.Reason;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The members of the logs that this node leads, as consensus last told. Safe for any thread. */
final class LedMembers {
    private static final LogConfiguration UNKNOWN = new LogConfiguration(List.of(), List.of());
    private static final long TIMEOUT_MS = 1_000;
    /** Calls of {@link #lookUp} of which one asks consensus, while this node leads the same logs. */
    private static final int CALLS_PER_LOOK = 5;

    private final Vertx vertx;
    private final LogNode logs;
    private volatile Map<String, LogConfiguration> members = Map.of();
    private List<String> led = List.of();
    private int calls;

    LedMembers(Vertx vertx, LogNode logs) {
        this.vertx = vertx;
        this.logs = logs;
    }

    /** The log's members; none where this node does not lead it. */
    LogConfiguration of(String log) {
        return members.getOrDefault(log, UNKNOWN);
    }

    /**
     * Asks consensus, which may block the caller: not on an event loop. To be called by one timer.
     *
     * @param own says which logs this node leads now
     */
    void lookUp(NodeReport own) {
        List<String> names = own.replicas().stream()
                .filter(NodeReport.Replica::leads)
                .map(NodeReport.Replica::name)
                .toList();
        if (names.equals(led) && ++calls < CALLS_PER_LOOK) {
            return;
        }
        led = names;
        calls = 0;
        vertx.<Map<String, LogConfiguration>>executeBlocking(() -> {
                    Map<String, LogConfiguration> found = new HashMap<>();
                    for (String name : names) {
                        LogMembership membership = logs.membership(name);
                        LogConfiguration now = membership == null ? null : inForce(name, membership);
                        if (now != null) {
                            found.put(name, now);
                        }
                    }
                    return found;
                })
                .onSuccess(found -> members = found);
    }

    /** While a change is under way, what was in force before it; null where this node does not lead. */
    private @Nullable LogConfiguration inForce(String name, LogMembership membership) {
        try {
            return membership.configuration().toCompletableFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            return e.getCause() instanceof MembershipException refused && refused.reason() == Reason.BUSY
                    ? members.get(name)
                    : null;
        } catch (TimeoutException e) {
            return members.get(name);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
