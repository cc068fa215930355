package io.sluice.tenantmanager.admission;

import io.sluice.tenantmanager.admission.PublishRates.Rated;
import io.sluice.tenantmanager.api.PublishDebt;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.TokenSource;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the rate-limit cost of large batches over time, so that one batch does not empty a tenant's token buckets and
 * stall its other publishers. Each {@link Gate} has one.
 *
 * <p>The <em>debt</em> is the tokens for batches that the gateway has stored although the buckets lacked those tokens.
 * It is counted here, apart from the buckets. A <em>repayment</em> takes tokens from a bucket and lowers the debt by as
 * much. It takes half of the refill since the last repayment (all of it if the bucket is full), or all tokens beyond
 * half of the burst if that is more. So other publishers keep half of the rate, and the debt gets the whole rate while
 * nobody else publishes. The amount is divided by the number of nodes that share the limit.
 */
final class DebtLedger implements PublishDebt {
    private static final double NS_PER_S = 1e9;
    private static final int SMALL_BATCHES_PER_SECOND = 10;

    /**
     * A repayment counts at most this many seconds of refill, because the bucket may not have kept the tokens of a
     * longer interval.
     */
    private static final double LONGEST_STEP_S = 0.2;

    private final TokenSource source;
    private final GateMeters meters;
    private final Account messages = new Account();
    private final Account bytes = new Account();
    private long repaidNs;

    DebtLedger(PublishRates rates, TokenSource source, GateMeters meters) {
        this.source = source;
        this.meters = meters;
        follow(rates);
    }

    /**
     * The debt for one rate limit, messages or bytes: {@code borrowed} minus {@code repaid} tokens. Both counters only
     * grow.
     */
    private static final class Account {
        volatile @Nullable Rated rated;
        long borrowed;
        long repaid;

        /** The fraction of a token that is due, and is carried over to the next repayment. */
        double carry;

        /** Applies a changed rate limit. As in a bucket, the debt is then capped at one second of the new rate. */
        void follow(@Nullable Rated changed) {
            Rated before = rated;
            if (changed == null || before == null || !changed.rate().equals(before.rate())) {
                repaid = Math.max(
                        repaid, borrowed - (changed == null ? 0 : changed.rate().perSecond()));
            }
            rated = changed;
        }

        boolean isPayable(long tokens) {
            Rated now = rated;
            return now == null
                    || tokens <= Math.max(1, now.rate().perSecond() / SMALL_BATCHES_PER_SECOND)
                    || tokens <= now.bucket().available();
        }

        void borrow(long tokens) {
            borrowed += rated == null ? 0 : tokens;
        }

        void repay(double seconds, int sharers) {
            Rated now = rated;
            if (now == null || repaid == borrowed) {
                return;
            }
            long level = now.bucket().available();
            long burst = now.rate().burst();
            // A full bucket discards its refill, so the debt may take all of it.
            double assured = seconds * now.rate().perSecond() / (level >= burst ? 1 : 2);
            double due = carry + Math.max(assured, level - burst / 2.0) / sharers;
            long tokens = Math.min(borrowed - repaid, (long) due);
            carry = due % 1;
            repaid += tokens;
            if (tokens > 0) {
                now.bucket().take(tokens);
            }
        }

        Verdict.@Nullable Paced owed(long mark) {
            Rated now = rated;
            if (now == null || mark <= repaid) {
                return null;
            }
            long perSecond = now.rate().perSecond();
            return new Verdict.Paced(
                    now.limit(), (long) Math.ceil((mark - repaid) * NS_PER_S / perSecond), repaid - mark, perSecond);
        }
    }

    synchronized void follow(PublishRates rates) {
        messages.follow(rates.messages());
        bytes.follow(rates.bytes());
    }

    @Override
    public boolean isPayable(long messageCount, long byteCount) {
        return messages.isPayable(messageCount) && bytes.isPayable(byteCount);
    }

    @Override
    public synchronized void borrow(long messageCount, long byteCount) {
        if (owed(mark()) == null) {
            repaidNs = source.nowNs();
        }
        messages.borrow(messageCount);
        bytes.borrow(byteCount);
    }

    @Override
    public synchronized boolean repay() {
        long nowNs = source.nowNs();
        double seconds = Math.min(LONGEST_STEP_S, (nowNs - repaidNs) / NS_PER_S);
        repaidNs = nowNs;
        messages.repay(seconds, source.sharers());
        bytes.repay(seconds, source.sharers());
        Verdict.Paced left = owed(mark());
        if (left != null) {
            meters.throttledUntil(left.limit(), nowNs, Math.min(left.waitNs(), (long) (LONGEST_STEP_S * NS_PER_S)));
        }
        return left != null;
    }

    @Override
    public synchronized Mark mark() {
        return new Mark(messages.borrowed, bytes.borrowed);
    }

    @Override
    public synchronized Verdict.@Nullable Paced owed(Mark mark) {
        Verdict.Paced byMessages = messages.owed(mark.messages());
        Verdict.Paced byBytes = bytes.owed(mark.bytes());
        return byMessages == null || byBytes != null && byBytes.waitNs() > byMessages.waitNs() ? byBytes : byMessages;
    }
}
