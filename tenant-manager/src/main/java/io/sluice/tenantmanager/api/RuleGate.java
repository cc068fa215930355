package io.sluice.tenantmanager.api;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Applies one {@link ScopedLimit} that is a rate. Never blocks; safe for any thread. */
public interface RuleGate {
    ScopedLimit rule();

    /** Whether a token stands for a byte, not for a message. */
    boolean countsBytes();

    /** The tokens to take in one step, at least 1. More would cause a long pause. */
    long stepTokens();

    /** Null if a token is there, else the pause that the caller must make. Takes nothing. */
    Verdict.@Nullable Paced pause();

    /** Null if the tokens are there or the bucket is full, else the refusal. Takes nothing. */
    Verdict.@Nullable Refused refusal(long tokens);

    /** What to wait for before {@link #refusal}, or null: see {@link Admission.TenantGate#inquirePublish}. */
    @Nullable
    CompletionStage<Void> inquire(long tokens, long moreTokens);

    /** Takes the tokens, into debt if need be. An observed rate reports the missing ones instead. */
    void take(long tokens);
}
