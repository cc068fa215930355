package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.Policies;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies policies to the queues of one group, whenever {@link Queues#define} defines one. A queue's definition
 * contains the resulting options, so the message path does not depend on policies. For each queue with a policy, this
 * class stores the queue's <em>own</em> options, which are needed when the policy changes. A policy may also set an
 * <em>idle time</em>, after which an unused temporary queue is deleted.
 *
 * <p>After a change of the policies, a <em>sweep</em> visits all queues in the order of their ids, over several ticks.
 *
 * <p><em>Invariants:</em> each queue has the policy that {@link #choose} gives it, unless it is soft-deleted or a sweep
 * has yet to reach it.
 */
public final class QueuePolicies {
    private static final int HEAP_BYTES = 100;
    private static final long NO_SWEEP = Long.MAX_VALUE;

    /** The steps of a {@link RoutingBudget} that it costs to change the options of one queue. */
    private static final int CHANGE_STEPS = 5_000;

    private final GroupContext context;
    private final Queues queues;
    private final Policies policies;
    private final StateMap<AppliedPolicy> applied = new StateMap<>();
    private final AssignedPolicies assigned = new AssignedPolicies();
    /** The id of the last queue that the sweep has visited, or {@link #NO_SWEEP}. */
    private long lastSweptId = NO_SWEEP;

    private long heapBytes;
    private LongConsumer idleTimeChanged = queueId -> {};

    /** A queue that has a policy: the policy's name and idle time, and the queue's own options. */
    private record AppliedPolicy(long queueId, String policy, long idleMs, QueueOptions own) {}

    QueuePolicies(GroupContext context, Queues queues, Policies policies) {
        this.context = context;
        this.queues = queues;
        this.policies = policies;
    }

    /**
     * Chooses the queue's policy, and charges the steps of the choice to the tenant. If there is one, it stores the
     * queue's own options. Returns the definition with the effective options.
     */
    QueueDefinition applyPolicy(QueueDefinition own) {
        removeApplied(own.queueId());
        PolicySpec policy = chooseAndCharge(own);
        if (policy == null) {
            return own;
        }
        add(new AppliedPolicy(own.queueId(), policy.name(), policy.idleMs(), own.options()));
        return withOptions(own, policy.over(own.options()));
    }

    /**
     * Stores the policy of partition 0 for a queue of a sibling group, unless a newer one is stored. The caller must
     * define the queue afterwards.
     */
    public void assign(long queueId, DefineQueueCommand.Inherited inherited) {
        assigned.assign(queueId, inherited);
    }

    /**
     * Returns whether a new queue with this name and these options would get an idle time from its policy. It charges
     * the steps of the choice to the tenant, which can lower a later {@link RoutingBudget}. So queries must not call
     * it.
     */
    public boolean chargeAndCheckIdleTime(String name, QueueOptions own) {
        PolicySpec policy = chooseAndCharge(
                new QueueDefinition(/* controlIndex= */ 0, /* queueId= */ 0, /* deadLetterQueueId= */ 0, name, own));
        return policy != null && policy.idleMs() > 0;
    }

    /** Returns the idle time that the queue's policy sets, or 0. Only a temporary queue is deleted after that time. */
    public long idleMs(long queueId) {
        AppliedPolicy queue = applied.find(queueId);
        return queue == null ? 0 : queue.idleMs;
    }

    /** Sets the listener that receives the id of each queue whose {@link #idleMs} {@link #reapply} has changed. */
    public void whenIdleTimeChanged(LongConsumer listener) {
        idleTimeChanged = listener;
    }

    private @Nullable PolicySpec chooseAndCharge(QueueDefinition own) {
        if (!policies.isEmpty()) {
            context.shard().selectorWork().add(context.tenantId(), policies.maxSteps(matchedName(own)), 0);
        }
        return choose(own);
    }

    private @Nullable PolicySpec choose(QueueDefinition own) {
        return choose(own, policies::choose, null);
    }

    /**
     * Returns the policy that a queue would get. Changes no state. Returns null if no policy matches, if the queue's
     * role or type has no policies, or if the matching policy does not apply to the queue's partitions.
     *
     * @param own the queue's definition without the options of a policy
     * @param choice finds the policy for a name and a kind of queue
     * @param change a change of a policy that {@code choice} assumes to be applied, or null. In a sibling group, it
     *     gives the queue's policy
     */
    public @Nullable PolicySpec choose(
            QueueDefinition own,
            BiFunction<String, PolicyTarget, @Nullable PolicySpec> choice,
            @Nullable RoutingChange change) {
        String name = own.role().policyName(own.name(), own.options());
        PolicyTarget target = PolicyTarget.of(own.options());
        if (name == null || target == null) {
            return null;
        } else if (own.partitions() == 1) {
            return own.role().restrict(choice.apply(name, target));
        }
        PolicySpec put = change instanceof RoutingChange.PutPolicy putting ? putting.policy() : null;
        PolicySpec policy;
        if (context.isSibling()) {
            policy = change == null ? assigned.policyOf(own.queueId()) : put;
        } else {
            policy = choice.apply(name, target);
            policy = policy != null && (policy.equals(put) || policies.appliesToPartitions(policy.name()))
                    ? policy
                    : null;
        }
        return policy != null && policy.fitsPartitions(own.options())
                ? own.role().restrict(policy)
                : null;
    }

    private static String matchedName(QueueDefinition queue) {
        return queue.role().hasOrigin() ? queue.role().origin() : queue.clientName();
    }

    private static QueueDefinition withOptions(QueueDefinition queue, QueueOptions options) {
        return new QueueDefinition(
                        queue.controlIndex(), queue.queueId(), queue.deadLetterQueueId(), queue.name(), options)
                .withRole(queue.role());
    }

    /** Returns the definition without the options of its policy. */
    public QueueDefinition withoutPolicy(QueueDefinition queue) {
        AppliedPolicy known = applied.find(queue.queueId());
        return withOptions(queue, known == null ? queue.options() : known.own);
    }

    private void add(AppliedPolicy queue) {
        applied.put(queue.queueId, queue);
        heapBytes += HEAP_BYTES + queue.own.heapBytes();
    }

    void remove(long queueId) {
        assigned.remove(queueId);
        removeApplied(queueId);
    }

    private void removeApplied(long queueId) {
        AppliedPolicy queue = applied.remove(queueId);
        heapBytes -= queue == null ? 0 : HEAP_BYTES + queue.own.heapBytes();
    }

    /** Starts a new sweep after a change of the policies. Ticks continue it where this command stops. */
    public void startSweep(PendingReleases releases) {
        lastSweptId = 0;
        sweep(new WorkBudget(0), releases);
    }

    /**
     * Continues the sweep, if one is in progress, and redefines the queues whose policy has changed. It stops when the
     * visits of the work budget or the steps of one {@link RoutingBudget} are used up.
     */
    public void sweep(WorkBudget visits, PendingReleases releases) {
        if (lastSweptId == NO_SWEEP) {
            return;
        }
        RoutingBudget budget = new RoutingBudget(context, false);
        while (budget.tryContinue() && visits.visit()) {
            Queue queue = queues.after(lastSweptId);
            if (queue == null) {
                lastSweptId = NO_SWEEP;
                break;
            }
            QueueDefinition current = queue.definition();
            lastSweptId = current.queueId();
            budget.spend(policies.maxSteps(matchedName(current)));
            if (!isUpToDate(current)) {
                budget.spend(CHANGE_STEPS);
                reapply(current, releases);
            }
        }
        budget.charge();
    }

    /** Redefines an existing queue with the policy that matches the given definition. */
    public void reapply(QueueDefinition queue, PendingReleases releases) {
        long formerIdleMs = idleMs(queue.queueId());
        queues.define(withoutPolicy(queue), none -> {}, releases);
        if (idleMs(queue.queueId()) != formerIdleMs) {
            idleTimeChanged.accept(queue.queueId());
        }
    }

    /**
     * Returns whether the queue has the right policy. Returns true for a soft-deleted queue, which gets its policy when
     * it is undeleted.
     */
    private boolean isUpToDate(QueueDefinition queue) {
        if (queues.softDeleted().has(queue.queueId())) {
            return true;
        }
        AppliedPolicy known = applied.find(queue.queueId());
        PolicySpec policy = choose(withoutPolicy(queue));
        if (policy == null || known == null) {
            return policy == null && known == null;
        }
        return known.policy.equals(policy.name())
                && known.idleMs == policy.idleMs()
                && policy.over(known.own).equals(queue.options());
    }

    /** Returns the present time while a sweep has queues to visit, and otherwise {@link Run#NEVER}. */
    long nextDueMs() {
        return lastSweptId == NO_SWEEP || queues.isEmpty() ? Run.NEVER : context.nowMs();
    }

    /**
     * Responds to a query of the admin API. If the query names queues, the result has the policy of each that has one.
     * Otherwise it lists the group's policies after the query's id, up to its maximum.
     */
    public RoutingPage page(PolicyQuery query) {
        if (query.queues().isEmpty()) {
            return RoutingPage.of(policies.list(query.afterId(), query.most()));
        }
        Map<Long, RoutingChange> byQueue = new TreeMap<>();
        for (long queueId : query.queues()) {
            AppliedPolicy queue = applied.find(queueId);
            PolicySpec policy = queue == null ? null : policyOf(queue);
            if (policy != null) {
                byQueue.put(queueId, new RoutingChange.PutPolicy(policy));
            }
        }
        return RoutingPage.of(byQueue);
    }

    /** Returns the queue's policy, or null if that policy was deleted and the sweep has not reached the queue yet. */
    private @Nullable PolicySpec policyOf(AppliedPolicy queue) {
        PolicySpec inherited = assigned.policyOf(queue.queueId);
        QueueRole role = Objects.requireNonNull(queues.findEvenIfDeleted(queue.queueId))
                .definition()
                .role();
        return role.restrict(inherited == null ? policies.named(queue.policy) : inherited);
    }

    public long heapBytes() {
        return heapBytes + assigned.heapBytes();
    }

    void verify() {
        applied.all()
                .forEach(each ->
                        Check.that(queues.findEvenIfDeleted(each.queueId) != null, "a policy governs no queue"));
        for (Queue queue : queues.all()) {
            QueueDefinition definition = queue.definition();
            Check.that(definition.queueId() > lastSweptId || isUpToDate(definition), "a queue missed its policy");
        }
    }

    void write(StateWriter out) {
        out.i64(lastSweptId);
        applied.write(out, (queue, to) -> {
            to.i64(queue.queueId);
            to.string(queue.policy);
            to.varint(queue.idleMs);
            to.bytes(queue.own.toBytes());
        });
        if (out.has(FormatFeature.PARTITION_POLICIES)) {
            assigned.write(out);
        }
    }

    void read(StateReader in) {
        lastSweptId = in.i64();
        // An import renumbers the queues in another order, so a sweep must start again.
        lastSweptId = in.isImport() && lastSweptId != NO_SWEEP ? 0 : lastSweptId;
        for (int left = in.count(); left > 0; left--) {
            add(new AppliedPolicy(
                    in.queueId(in.i64()), in.string(), in.varint(), QueueOptions.ofBytes(in.bytes(in.count()))));
        }
        if (in.has(FormatFeature.PARTITION_POLICIES)) {
            assigned.read(in);
        }
    }
}
