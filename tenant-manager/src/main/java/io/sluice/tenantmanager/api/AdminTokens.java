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
 * The admin tokens that this node accepts, and their use. Nothing else compares a token with them.
 *
 * <p><em>Invariants:</em> there is at least one, and none is blank. No request outlasts the token that it showed. The
 * time of a comparison does not depend on how much of a token is right. Safe for any thread.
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

    /** Accepts exactly these from now on, and aborts the requests of others. A token that stays keeps its times. */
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

    /** Notes why the tokens could not be replaced, until they are. */
    public synchronized void keepBecause(String why) {
        problem = why;
    }

    /** Whether the token is accepted. That does not count as its use. */
    public boolean contains(String given) {
        return find(given) != null;
    }

    /** Whether the token is accepted, which counts as its use. */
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
     * Keeps the token in use for the time of a request.
     *
     * @param abort is run, on any thread, if the token is removed meanwhile or has just been removed
     * @return what to run when the request has ended
     */
    public Runnable hold(String given, Runnable abort) {
        synchronized (this) {
            Accepted found = find(given);
            if (found != null) {
                found.aborts.add(abort);
                return () -> release(found, abort);
            }
        }
        abort.run();
        return () -> {};
    }

    private synchronized void release(Accepted token, Runnable abort) {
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

    /** @param keys make the fingerprints, so that nobody can test guesses of a token against them */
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
