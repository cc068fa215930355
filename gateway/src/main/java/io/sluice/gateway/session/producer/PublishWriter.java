package io.sluice.gateway.session.producer;

import io.sluice.gateway.flow.PublishAdmission;
import io.sluice.gateway.flow.RuleDemand;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.producer.ThrottledPublishes.Precheck;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.IgnoredOptions;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.InFlightPublishes;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.ClientProducer.OpenRequest;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.trace.ProducerTrace;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Publish;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.TenantView;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the publishes of one {@link ProducerSession} against queues, permissions and limits, and passes them to its
 * {@link InFlightPublishes}. The producer has checked sequence and credit before. For transactions, see
 * {@link TransactionTarget}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class PublishWriter {
    private final SessionScope scope;
    private final OpenRequest request;
    private final GroupView group;
    /** The partition that the client addressed, or {@link Partitions#ALL}. */
    private final int partition;

    private final PublishAdmission admission;
    private final ProducerTrace trace;
    private final PublishTarget target;
    private final TemporaryTargets temporaryTargets;
    private final TransactionTarget transactions;
    /** Whether the producer is internal and has published no message yet, so that nothing was charged for it. */
    private boolean unpaid;

    /** @param heap the producer's charge, to which cached queue names are added */
    PublishWriter(
            SessionScope scope,
            OpenRequest request,
            GroupView group,
            Handles<ClientConsumer> consumers,
            PublishAdmission admission,
            HeapCharge heap) {
        Route route = scope.route(group);
        this.scope = scope;
        this.request = request;
        this.group = group;
        this.partition = Partitions.numberIn(request.group());
        this.admission = admission;
        this.trace = new ProducerTrace(scope.trace, Partitions.home(group.name()));
        this.target = new PublishTarget(scope, route, trace, heap.part(0));
        this.temporaryTargets = new TemporaryTargets(heap);
        this.transactions = new TransactionTarget(scope, route, consumers);
        this.unpaid = request.internal();
    }

    /**
     * Returns the checked publish without its receipts, or null unless it is valid and next in sequence. Appends no
     * publish. But if the client repeats sequence numbers, the check moves the next number of {@code inFlight} to this
     * publish, and may send a pending SKIP_SEQUENCES.
     */
    PublishTarget.@Nullable Checked validate(InFlightPublishes inFlight, Batch publish) {
        // The receipts are left out, since each check of a receipt records its ack in the trace.
        Batch withoutReceipts =
                new Batch(publish.flags(), publish.firstSequence(), publish.sections(), publish.messages());
        PublishTarget.Checked checked =
                inFlight.tryStartAt(publish.firstSequence()) ? target.check(withoutReceipts) : null;
        return checked == null || checked.refusal() != null ? null : checked;
    }

    /**
     * Returns whether the publish is refused, rather than throttled, over a rate: by its own flag, its producer or its
     * tenant.
     */
    boolean rejectsOverRate(Batch publish) {
        return (publish.flags() & Publish.REJECT_OVER_RATE) != 0 || admission.rejects();
    }

    /**
     * Appends a publish that is in sequence and within its credit. If it is refused, skips its sequence numbers.
     *
     * @param precheck checks that need not be repeated, or null
     */
    void write(InFlightPublishes inFlight, Batch publish, @Nullable Precheck precheck) {
        long bytes = publish.messages().remaining();
        boolean settles =
                !publish.receipts().isEmpty() || !publish.settlements().isEmpty();
        PublishTarget.Checked checked = precheck == null || settles ? target.check(publish) : precheck.checked();
        Refusal refusal = checked.refusal();
        if (refusal == null) {
            trace.published(publish);
        }
        if (refusal == null && publish.isTransaction()) {
            refusal = transactions.refusal(publish, checked.groupIds());
        }
        // A tenant that is over its storage quota must still be able to ack.
        if (refusal == null && bytes > 0) {
            refusal = takeTokens(publish, bytes, checked.largestBytes(), precheck);
        }
        if (refusal == null) {
            scope.flow.operations.settled(
                    checked.acks().size() + publish.settlements().size());
            unpaid &= bytes == 0;
            temporaryTargets.onSent(publish, checked.sections());
            transactions.onSent(publish);
            reportIgnoredOptions(publish, checked);
            if (publish.isTransaction()) {
                commit(inFlight, publish, checked);
            } else {
                inFlight.publish(
                        publish,
                        checked.sections(),
                        checked.acks(),
                        null,
                        isPreassigned(publish),
                        partition == Partitions.ALL && target.confirmsEarly(publish));
            }
        } else {
            scope.flow.operations.charge(1);
            inFlight.skip(publish.sequenceCount(), publish.cost(), refusal);
        }
    }

    private void reportIgnoredOptions(Batch publish, PublishTarget.Checked checked) {
        int position = publish.messages().position();
        for (int i = 0; i < checked.sections().size(); i++) {
            Publish.Section section = publish.sections().get(i);
            int flags = checked.sections().get(i).flags();
            IgnoredOptions.published(scope, group.name(), publish, section, position, flags);
            position += section.bytes();
        }
    }

    /**
     * Returns whether the publish's messages for the home group stay in partition 0, so that the machine does not
     * assign them to partitions. That is so if the producer or a section of a transaction names partition 0, unless any
     * message passes a named exchange or the format version has no partitions.
     */
    private boolean isPreassigned(Batch publish) {
        boolean first = partition == 0
                || publish.isTransaction() && PartitionedTransaction.namesFirstPartition(publish, group.name());
        return first
                && publish.sections().stream()
                        .allMatch(each -> each.routing() == null
                                || ExchangeSpec.isDefault(each.routing().exchange()))
                && scope.clusterAllows(FormatFeature.PARTITIONS);
    }

    /** Appends a transaction, after assigning its messages to partitions. */
    private void commit(InFlightPublishes inFlight, Batch publish, PublishTarget.Checked checked) {
        boolean preassigned = isPreassigned(publish);
        TenantView tenant = scope.tenant();
        PartitionedTransaction partitioned = tenant == null || publish.isRouted()
                ? new PartitionedTransaction(checked.sections(), checked.groupIds(), publish.messages())
                : PartitionedTransaction.of(publish, checked, tenant, request.group(), preassigned);
        inFlight.publish(
                publish.withMessages(partitioned.messages()),
                partitioned.sections(),
                checked.acks(),
                transactions.parts(publish, partitioned.groupIds()),
                preassigned,
                false);
    }

    /** Charges a publish to the tenant's limits and to the limit rules. Returns the refusal, or null. */
    private @Nullable Refusal takeTokens(Batch publish, long bytes, int largestBytes, @Nullable Precheck precheck) {
        boolean reject = rejectsOverRate(publish);
        RuleDemand demand = precheck == null ? null : precheck.demand();
        if (demand == null && scope.rules.applyToPublishes()) {
            demand = scope.rules.demand(group.name(), publish);
        }
        boolean passedThrottle = publish.passedThrottle();
        Refusal refusal = demand != null && reject && !passedThrottle ? demand.refusal() : null;
        if (passedThrottle) {
            refusal = admission.checkBatch(publish.count(), bytes, largestBytes, target.onlyTombstones(publish));
            if (refusal == null) {
                scope.batches().pay(publish.count(), bytes);
            }
        } else if (refusal == null) {
            refusal = admission.take(publish, largestBytes, reject, target.onlyDeletes(publish));
        }
        if (refusal == null && demand != null) {
            demand.take();
        } else if (refusal != null && !reject && scope.flow.publishThrottle.paused()) {
            // The producer may have credit from before the limit was set, and so never wait for credit. Notify it here.
            scope.notifyPublishThrottled();
        }
        return refusal;
    }

    /**
     * Passes a confirm to {@code inFlight}, and applies the settlements of confirmed transactions to their consumers.
     *
     * @param resolved receives the cost of the publishes that now have their outcome
     */
    void onConfirmed(InFlightPublishes inFlight, ShardEvent.Confirmed confirmed, LongConsumer resolved) {
        trace.confirmed(confirmed);
        resolved.accept(
                inFlight.confirmed(confirmed.firstSequence(), confirmed.lastSequence(), confirmed.firstOffset()));
        transactions.onConfirmed(confirmed.firstSequence(), confirmed.lastSequence());
    }

    /** Passes a rejection to {@code inFlight}. For {@code resolved}, see {@link #onConfirmed}. */
    void onRejected(InFlightPublishes inFlight, ShardEvent.Rejected rejected, LongConsumer resolved) {
        trace.rejected(rejected);
        resolved.accept(inFlight.rejected(temporaryTargets.explain(rejected, group.name())));
        transactions.onRejected(rejected);
    }

    /** Returns whether opening and closing the producer must still be charged as operations. */
    boolean isUnpaid() {
        return unpaid;
    }

    void endTrace() {
        trace.end();
    }
}
