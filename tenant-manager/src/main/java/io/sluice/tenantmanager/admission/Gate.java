package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.PublishDebt;
import io.sluice.tenantmanager.api.RuleGates;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies one tenant's rate limits and quotas on this node. The gateway calls it before it accepts a connection, a
 * publish or an operation, and when it delivers. The result is a {@link Verdict}: admitted, throttled for some time, or
 * refused. Rates are token buckets ({@link Buckets}); {@link Quotas} counts the quotas.
 *
 * <p>A producer's <em>credit</em> is how much it may send without waiting. The tokens for it are taken in advance; see
 * {@link PublishRates}. A publish beyond the credit takes its tokens even if too few are left. The bucket's level is
 * then negative, which is called a <em>debt</em>, and the verdict says how long the refill needs to bring it back to 0.
 * A publish that would leave a debt of more than one second of the rate is refused, with the exceptions that
 * {@link PublishRates} lists.
 *
 * <p>In <em>reject mode</em>, which the tenant's limits or the caller choose, a publish over the rate is refused
 * instead of throttled: the bucket must have the tokens, or be full if the batch is larger than the burst. Two event
 * loops that check at the same instant may both pass; later publishes are then refused until the bucket has refilled.
 */
final class Gate implements TenantGate {
    private final String tenant;
    private final TokenSource source;
    private final GateMeters meters;
    private final OperationRate operations;
    private final Quotas quotas;
    private final EffectiveRules rules;
    private final DebtLedger debt;
    private volatile Buckets buckets;
    private volatile PublishRates publishRates;
    private volatile boolean gone;

    Gate(String tenant, Buckets buckets, TokenSource source, GateMeters meters, EffectiveRules rules) {
        this.tenant = tenant;
        this.buckets = buckets;
        this.publishRates = PublishRates.of(tenant, buckets);
        this.source = source;
        this.meters = meters;
        this.operations = new OperationRate(tenant, source);
        this.quotas = new Quotas(tenant, meters, rules, source::nowNs);
        this.rules = rules;
        this.debt = new DebtLedger(publishRates, source, meters);
    }

    Buckets buckets() {
        return buckets;
    }

    void replace(Buckets replaced) {
        buckets = replaced;
        publishRates = PublishRates.of(tenant, replaced);
        debt.follow(publishRates);
    }

    void close() {
        gone = true;
        debt.follow(new PublishRates(tenant, null, null));
        buckets.close();
        rules.close();
    }

    EffectiveRules rules() {
        return rules;
    }

    @Override
    public PublishDebt publishDebt() {
        return debt;
    }

    @Override
    public RuleGates publishRules() {
        return rules.publish();
    }

    @Override
    public RuleGates deliverRules() {
        return rules.deliver();
    }

    Quotas quotas() {
        return quotas;
    }

    Usage usage() {
        Buckets b = buckets;
        return new Usage(
                quotas.connections(),
                quotas.storageBytes(),
                quotas.evictableBytes(),
                quotas.unackedByShards(),
                quotas.unackedByGateways(),
                left(b.publishMessages()),
                left(b.publishBytes()),
                left(b.deliverMessages()),
                left(b.deliverBytes()),
                left(b.operations()));
    }

    private static @Nullable Long left(@Nullable TokenBucket bucket) {
        return bucket == null ? null : bucket.available();
    }

    @Override
    public Verdict connect() {
        return enter() instanceof Verdict.Refused refused ? refused : quotas.connect(buckets.limits());
    }

    @Override
    public Verdict enter() {
        Verdict closed = refusalIfClosed(buckets);
        if (closed != null) {
            return closed;
        }
        meters.startAtZero();
        return Verdict.ADMITTED;
    }

    @Override
    public long maxUnacked() {
        long max = buckets.limits().unackedMessages();
        return max < 0 ? Long.MAX_VALUE : max;
    }

    @Override
    public void disconnected() {
        quotas.disconnected();
    }

    @Override
    public Verdict checkPublish(int messages, long bytes, int largestBytes) {
        Buckets b = buckets;
        Verdict closed = refusalIfClosed(b);
        if (closed != null) {
            return closed;
        }
        return quotas.checkPublish(b.limits(), bytes, largestBytes);
    }

    @Override
    public boolean hasRoomForTombstones(long bytes) {
        return quotas.hasRoomForTombstones(buckets.limits(), bytes);
    }

    @Override
    public boolean storesHalfItsQuota() {
        long max = buckets.limits().storageBytes();
        return max >= 0 && quotas.storageBytes() >= max / 2;
    }

    @Override
    public boolean storesTwiceItsQuota() {
        long max = buckets.limits().storageBytes();
        return max >= 0 && quotas.storageBytes() / 2 >= max;
    }

    @Override
    public boolean nearsPublishRefusal() {
        return publishRates.isHalfOwed();
    }

    @Override
    public boolean rejectsOverRate() {
        return buckets.limits().rejectOverRate();
    }

    @Override
    public int publishShare(long bytesEach, int othersWaiting) {
        return share(bytesEach, othersWaiting, TokenBucket::spare);
    }

    @Override
    public int starvedPublishShare(long bytesEach, int othersWaiting) {
        return share(bytesEach, othersWaiting, TokenBucket::available);
    }

    private int share(long bytesEach, int othersWaiting, ToLongFunction<TokenBucket> plenty) {
        PublishRates rates = publishRates;
        boolean paced = rates.isLimited() && !rejectsOverRate();
        return paced ? rates.share(bytesEach, othersWaiting, plenty) : Integer.MAX_VALUE;
    }

    @Override
    public Verdict reservePublish(int messages, long bytes) {
        PublishRates rates = publishRates;
        Verdict.Paced paced = rates.waitForToken();
        if (paced != null) {
            meters.throttledUntil(paced.limit(), source.nowNs(), paced.waitNs());
            return paced;
        }
        rates.take(messages, bytes);
        return Verdict.ADMITTED;
    }

    @Override
    public void returnPublish(int messages, long bytes) {
        publishRates.giveBack(messages, bytes);
    }

    @Override
    public Verdict takePublish(int messages, long bytes, boolean reject) {
        return takePublish(messages, bytes, reject, /* atomic= */ false);
    }

    @Override
    public Verdict takeAtomicPublish(int messages, long bytes, boolean reject) {
        return takePublish(messages, bytes, reject, /* atomic= */ true);
    }

    @Override
    public @Nullable CompletionStage<Void> inquirePublish(int messages, long bytes, long moreMessages, long moreBytes) {
        Buckets b = buckets;
        CompletionStage<Void> ofMessages = inquire(b.publishMessages(), messages, moreMessages);
        CompletionStage<Void> ofBytes = inquire(b.publishBytes(), bytes, moreBytes);
        return ofMessages == null ? ofBytes : ofMessages;
    }

    @Override
    public @Nullable CompletionStage<Void> inquireOperations(int count, long moreCount) {
        return inquire(buckets.operations(), count, moreCount);
    }

    private static @Nullable CompletionStage<Void> inquire(@Nullable TokenBucket bucket, long tokens, long moreTokens) {
        return bucket == null ? null : bucket.inquire(tokens, moreTokens);
    }

    private Verdict takePublish(int messages, long bytes, boolean reject, boolean atomic) {
        Buckets b = buckets;
        TokenBucket perMessage = b.publishMessages();
        TokenBucket perByte = b.publishBytes();
        if (perMessage == null && perByte == null) {
            return Verdict.ADMITTED;
        }
        if (reject || b.limits().rejectOverRate()) {
            Verdict refused = refusalInRejectMode(b, messages, bytes);
            if (refused != null) {
                return refused;
            }
        }
        Verdict.Refused overLimit = publishRates.refusalForDebt(messages, bytes, atomic);
        if (overLimit != null) {
            meters.refused(overLimit.limit());
            return overLimit;
        }
        return take(perMessage, messages, Buckets.PUBLISH_MESSAGES, perByte, bytes, Buckets.PUBLISH_BYTES);
    }

    @Override
    public Verdict takeDeliver(int messages, long bytes) {
        Buckets b = buckets;
        TokenBucket perMessage = b.deliverMessages();
        TokenBucket perByte = b.deliverBytes();
        if (perMessage == null && perByte == null) {
            return Verdict.ADMITTED;
        }
        return take(perMessage, messages, Buckets.DELIVER_MESSAGES, perByte, bytes, Buckets.DELIVER_BYTES);
    }

    private Verdict take(
            @Nullable TokenBucket perMessage,
            int messages,
            String messageLimit,
            @Nullable TokenBucket perByte,
            long bytes,
            String byteLimit) {
        long messageWaitNs = perMessage == null ? 0 : perMessage.take(messages);
        long byteWaitNs = perByte == null ? 0 : perByte.take(bytes);
        if (messageWaitNs <= 0 && byteWaitNs <= 0) {
            return Verdict.ADMITTED;
        }
        long waitNs = Math.max(messageWaitNs, byteWaitNs);
        boolean byMessages = perByte == null || perMessage != null && messageWaitNs >= byteWaitNs;
        TokenBucket slower = byMessages ? perMessage : perByte;
        String limit = byMessages ? messageLimit : byteLimit;
        meters.throttledUntil(limit, source.nowNs(), waitNs);
        return new Verdict.Paced(limit, waitNs, slower == null ? 0 : slower.available(), buckets.perSecond(limit));
    }

    private @Nullable Verdict refusalInRejectMode(Buckets b, int messages, long bytes) {
        TokenBucket perMessage = b.publishMessages();
        TokenBucket perByte = b.publishBytes();
        long messageWaitNs = perMessage == null ? 0 : perMessage.shortfallNs(messages);
        long byteWaitNs = perByte == null ? 0 : perByte.shortfallNs(bytes);
        if (messageWaitNs <= 0 && byteWaitNs <= 0) {
            return null;
        }
        boolean byMessages = messageWaitNs >= byteWaitNs;
        String limit = byMessages ? Buckets.PUBLISH_MESSAGES : Buckets.PUBLISH_BYTES;
        Limits.Rate rate =
                byMessages ? b.limits().publishMessages() : b.limits().publishBytes();
        long asked = byMessages ? messages : bytes;
        long waitMs = ceilMs(Math.max(messageWaitNs, byteWaitNs));
        meters.refused(limit);
        String set = rate == null ? "" : rate.perSecond() + " (burst " + rate.burst() + ")";
        return new Verdict.Refused(
                ErrorCode.THROTTLED,
                limit,
                "limit '" + limit + "' of tenant '" + tenant + "' is " + set + "; " + asked + " more can be taken in "
                        + waitMs + " ms" + Buckets.cause(byMessages ? perMessage : perByte),
                waitMs);
    }

    private static long ceilMs(long ns) {
        return Math.max(1, (ns + 999_999) / 1_000_000);
    }

    @Override
    public Verdict takeOperations(int count) {
        Verdict verdict = operations.take(buckets, count);
        if (verdict instanceof Verdict.Refused) {
            meters.refused(OperationRate.LIMIT);
        } else {
            rules.observeOperations(count);
        }
        return verdict;
    }

    @Override
    public Verdict chargeOperations(int count) {
        rules.observeOperations(count);
        Verdict verdict = operations.charge(buckets, count);
        if (verdict instanceof Verdict.Paced paced) {
            meters.throttledUntil(paced.limit(), source.nowNs(), paced.waitNs());
        }
        return verdict;
    }

    @Override
    public Verdict checkPrefetch(int prefetchCount) {
        Buckets b = buckets;
        Verdict closed = refusalIfClosed(b);
        return closed != null ? closed : quotas.checkPrefetch(b.limits(), prefetchCount);
    }

    @Override
    public int takeUnacked(int count, int minCount, long spareCount) {
        return quotas.takeUnacked(count, minCount, maxUnacked() - spareCount);
    }

    @Override
    public long unackedRoom() {
        long max = buckets.limits().unackedMessages();
        return max < 0 ? Integer.MAX_VALUE : Math.min(Integer.MAX_VALUE, max - quotas.checkedOut());
    }

    @Override
    public UnackedCounts unackedCounts() {
        return quotas.unackedCounts;
    }

    @Override
    public void awaitsUnacked() {
        meters.refused(LimitName.UNACKED_MESSAGES.label());
    }

    @Override
    public void releaseUnacked(int count) {
        quotas.releaseUnacked(count);
    }

    @Override
    public Verdict checkUnacked() {
        Buckets b = buckets;
        Verdict closed = refusalIfClosed(b);
        return closed != null ? closed : quotas.checkUnacked(b.limits());
    }

    @Override
    public long pullRoom() {
        long max = buckets.limits().unackedMessages();
        return max < 0 ? Long.MAX_VALUE : Math.max(1, quotas.pullCapacity(max));
    }

    /** Returns the refusal for a deleted or suspended tenant, or null. */
    private @Nullable Verdict refusalIfClosed(Buckets b) {
        if (gone) {
            meters.refused("deleted");
            return new Verdict.Refused(ErrorCode.UNAUTHENTICATED, "", "the tenant does not exist any more", 0);
        }
        if (b.suspended()) {
            meters.refused("suspended");
            return new Verdict.Refused(
                    ErrorCode.TENANT_SUSPENDED, "", "tenant '" + tenant + "' is suspended: ask the operator", 0);
        }
        return null;
    }
}
