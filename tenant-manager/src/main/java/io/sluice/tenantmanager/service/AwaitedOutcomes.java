package io.sluice.tenantmanager.service;

import io.sluice.tenantmanager.control.command.ControlResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Returns the result of a control command to the request that proposed it. Each entry of the control log carries a
 * request id. When this node applies an entry whose id it created, this class completes the future that is registered
 * under that id. Safe for any thread.
 */
final class AwaitedOutcomes {
    private final String prefix;
    private final AtomicLong next = new AtomicLong();
    private final ConcurrentHashMap<String, CompletableFuture<ControlResult>> waiting = new ConcurrentHashMap<>();

    /** @param prefix unique for this start of this node */
    AwaitedOutcomes(String prefix) {
        this.prefix = prefix;
    }

    /** Registers the future, and returns a new request id for its entry. */
    String open(CompletableFuture<ControlResult> outcome) {
        String id = prefix + "-" + next.incrementAndGet();
        waiting.put(id, outcome);
        return id;
    }

    void settle(String id, ControlResult result) {
        CompletableFuture<ControlResult> outcome = waiting.remove(id);
        if (outcome != null) {
            outcome.complete(result);
        }
    }

    void fail(String id, Throwable cause) {
        CompletableFuture<ControlResult> outcome = waiting.remove(id);
        if (outcome != null) {
            outcome.completeExceptionally(cause);
        }
    }
}
