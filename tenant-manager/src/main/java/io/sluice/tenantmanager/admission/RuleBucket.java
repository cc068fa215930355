package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.ScopedLimit;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The token bucket of one limit rule that is a rate, such as a publish rate for one queue or API key. An enforced rule
 * throttles or refuses when the bucket is empty. An <em>observed</em> rule never does, and only reports the excess
 * through its {@link RuleReport}. Safe for any thread.
 */
final class RuleBucket implements RuleGate {
    private static final int STEPS_PER_SECOND = 20;
    /**
     * A caller may take the spare tokens divided by this number at a time. It gets only a part, because other event
     * loops and nodes see the same spare tokens.
     */
    private static final int PART_OF_SPARE = 4;

    private final ScopedLimit rule;
    private final TokenBucket bucket;
    private final RuleReport report;
    private final boolean countsBytes;

    RuleBucket(TokenBucket bucket, RuleReport report) {
        this.rule = report.rule();
        this.bucket = bucket;
        this.report = report;
        this.countsBytes =
                rule.limit().equals(Buckets.PUBLISH_BYTES) || rule.limit().equals(Buckets.DELIVER_BYTES);
    }

    TokenBucket bucket() {
        return bucket;
    }

    @Override
    public ScopedLimit rule() {
        return rule;
    }

    @Override
    public boolean countsBytes() {
        return countsBytes;
    }

    @Override
    public long stepTokens() {
        return rule.observe()
                ? Long.MAX_VALUE
                : Math.max(1, Math.max(rule.value() / STEPS_PER_SECOND, bucket.spare() / PART_OF_SPARE));
    }

    @Override
    public Verdict.@Nullable Paced pause() {
        long waitNs = rule.observe() ? 0 : reported(bucket.waitNs(1), 1);
        return waitNs <= 0 ? null : new Verdict.Paced(rule.limit(), waitNs, bucket.available(), rule.value());
    }

    @Override
    public Verdict.@Nullable Refused refusal(long tokens) {
        long waitNs = rule.observe() ? 0 : reported(bucket.shortfallNs(tokens), tokens);
        long waitMs = (waitNs + 999_999) / 1_000_000;
        if (waitMs <= 0) {
            return null;
        }
        String message = "limit '" + rule.limit() + "' of " + rule.scope().replace(':', ' ') + " is " + rule.value()
                + " (burst " + rule.burst() + "): try again in " + waitMs + " ms" + Buckets.cause(bucket);
        return new Verdict.Refused(ErrorCode.THROTTLED, rule.limit(), message, waitMs);
    }

    @Override
    public @Nullable CompletionStage<Void> inquire(long tokens, long moreTokens) {
        return rule.observe() ? null : bucket.inquire(tokens, moreTokens);
    }

    private long reported(long waitNs, long tokens) {
        // A caller may also wait just for tokens to arrive from Hazelcast. The limit is not reached then.
        if (waitNs > 0 && bucket.available() < tokens) {
            report.exceeded(1, bucket.waitedForGrid());
        }
        return waitNs;
    }

    @Override
    public void take(long tokens) {
        // An observed rate throttles nobody, so the bucket's level would fall without end if it could go below 0.
        long taken = rule.observe() ? Math.min(tokens, Math.max(0, bucket.available())) : tokens;
        bucket.take(taken);
        if (taken < tokens) {
            report.exceeded(tokens - taken);
        }
    }
}
