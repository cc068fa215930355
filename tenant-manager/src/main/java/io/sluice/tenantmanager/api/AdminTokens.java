package io.sluice.tenantmanager.api;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the admin tokens of HTTP requests, and records when each token was last used. An admin token is a bearer token
 * from the node's own configuration that gives full access to the admin API. A node may accept several at once, so that
 * they can be rotated without a restart.
 *
 * <p><em>Invariants:</em> there is at least one token, and none is blank. Removing a token aborts the requests that use
 * it. The duration of a comparison does not depend on how much of a token is right. Safe for any thread.
 */
public final class AdminTokens {
    private final LongSupplier nowMs;
    private volatile List<Accepted> accepted = List.of();

    // Guarded by this.
    private String problem = "";

    /** One token. Its mutable fields are guarded by the {@link AdminTokens}. */
    private static final class Accepted {
        final String text;
        final byte[] bytes;
        final long sinceMs;
        final Set<Runnable> aborts = new HashSet<>();
        long lastUsedMs = AdminTokenStatus.NEVER;

        Accepted(String text, long sinceMs) {
            this.text = text;
            this.bytes = text.getBytes(StandardCharsets.UTF_8);
            this.sinceMs = sinceMs;
        }
    }

    public AdminTokens(List<String> tokens, LongSupplier nowMs) {
        this.nowMs = nowMs;
        replace(tokens);
    }

    /**
     * Replaces the accepted tokens, and aborts the requests of each removed one. A token that stays keeps its
     * timestamps.
     */
    public void replace(List<String> tokens) {
        if (tokens.isEmpty() || tokens.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("the admin token must not be empty");
        }
        List<Runnable> aborts = new ArrayList<>();
        synchronized (this) {
            List<Accepted> next = tokens.stream().map(this::keptOrNew).toList();
            accepted.stream().filter(each -> !next.contains(each)).forEach(each -> aborts.addAll(each.aborts));
            accepted = next;
            problem = "";
        }
        aborts.forEach(Runnable::run);
    }

    private Accepted keptOrNew(String token) {
        Accepted kept = find(token);
        return kept == null ? new Accepted(token, nowMs.getAsLong()) : kept;
    }

    /** Records why the tokens could not be replaced. The next {@link #replace} clears the reason. */
    public synchronized void recordProblem(String why) {
        problem = why;
    }

    /** Returns whether the token is accepted, without updating its time of last use. */
    public boolean contains(String given) {
        return find(given) != null;
    }

    /** Returns whether the token is accepted, and if so, updates its time of last use. */
    public boolean use(String given) {
        Accepted found = find(given);
        if (found != null) {
            synchronized (this) {
                found.lastUsedMs = nowMs.getAsLong();
            }
        }
        return found != null;
    }

    /**
     * Registers a running request, so that the token counts as in use until the request ends.
     *
     * @param abort is run, on any thread, if the token is removed during the request or has just been removed
     * @return the action that the caller must run when the request has ended
     */
    public Runnable beginRequest(String given, Runnable abort) {
        synchronized (this) {
            Accepted found = find(given);
            if (found != null) {
                found.aborts.add(abort);
                return () -> endRequest(found, abort);
            }
        }
        abort.run();
        return () -> {};
    }

    private synchronized void endRequest(Accepted token, Runnable abort) {
        token.aborts.remove(abort);
        token.lastUsedMs = nowMs.getAsLong();
    }

    private @Nullable Accepted find(String given) {
        byte[] bytes = given.getBytes(StandardCharsets.UTF_8);
        Accepted found = null;
        for (Accepted each : accepted) {
            found = MessageDigest.isEqual(each.bytes, bytes) ? each : found;
        }
        return found;
    }

    /**
     * Returns the fingerprint and the timestamps of each token.
     *
     * @param keys the cluster's secret. Fingerprints are HMACs under it, so nobody else can test guessed tokens against
     *     them
     */
    public synchronized AdminTokenStatus status(ClusterKeys keys) {
        return new AdminTokenStatus(
                accepted.stream()
                        .map(each -> new AdminTokenStatus.Token(
                                keys.fingerprint(each.text),
                                each.sinceMs,
                                each.aborts.isEmpty() ? each.lastUsedMs : nowMs.getAsLong()))
                        .toList(),
                problem);
    }
}
