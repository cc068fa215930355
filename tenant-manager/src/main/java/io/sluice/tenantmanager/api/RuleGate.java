package io.sluice.tenantmanager.api;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The token bucket of one {@link ScopedLimit}, such as the publish rate of one queue or API key. The gateway checks it
 * in addition to the tenant's own rates. Never blocks; safe for any thread.
 */
public interface RuleGate {
    ScopedLimit rule();

    /** Whether a token stands for a byte, not for a message. */
    boolean countsBytes();

    /** Returns how many tokens the caller should take at a time; at least 1. Taking more would cause a long pause. */
    long stepTokens();

    /** Returns how long the caller must pause, or null if a token is available. Takes no tokens. */
    Verdict.@Nullable Paced pause();

    /** Returns a refusal, or null if the tokens are available or the bucket is full. Takes no tokens. */
    Verdict.@Nullable Refused refusal(long tokens);

    /**
     * Fetches tokens from the bucket that all nodes share, so that {@link #refusal} is accurate. Returns a stage to
     * wait for before calling this method again, or null if no fetch is needed.
     */
    @Nullable
    CompletionStage<Void> inquire(long tokens, long moreTokens);

    /**
     * Takes the tokens, even if the count becomes negative. For a limit that is only observed, missing tokens are
     * reported instead, and throttle nobody.
     */
    void take(long tokens);
}
