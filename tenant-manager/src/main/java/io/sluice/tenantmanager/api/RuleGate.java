package io.sluice.tenantmanager.api;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The token bucket of one limit rule that is a rate; see {@link ScopedLimit}. Never blocks; safe for any thread. */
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
     * Returns a stage to wait for before {@link #refusal}, or null; see {@link Admission.TenantGate#inquirePublish}.
     */
    @Nullable
    CompletionStage<Void> inquire(long tokens, long moreTokens);

    /** Takes the tokens, even if that causes a debt. An observed rate reports the missing tokens instead. */
    void take(long tokens);
}
