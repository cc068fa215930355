package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.Policies;
import io.sluice.queuegroups.machine.queue.DeferredMessages;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.QueueUsage;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.Ttl;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes one page of a {@link QueueSurvey}, for {@link GroupQueries#survey}. A <em>survey</em> shows what the queues
 * of a group contain, and how many messages a proposed change would drop. The admin API requests one before it applies
 * a change. The query's {@link QueueSurvey.Subject} selects what is counted.
 *
 * <p>No state changes, and the work for the rows of one page is bounded. An instance serves one query.
 */
public final class QueueSurveyor {
    private static final int MAX_QUEUES = 100;
    /** The budget of one query for decoding chunks, in the unit of {@link Chunk#decodeCost}. */
    private static final int MAX_DECODE_COST = 64;

    private static final int MAX_POLICY_STEPS = 500_000;

    private final GroupMachine group;
    private final Queues queues;
    private final long nowMs;
    private final BiFunction<String, PolicyTarget, @Nullable PolicySpec> policies;
    private final @Nullable RoutingChange policyChange;
    private final OverflowForecast overflows;
    private final OverflowForecast overflowsAfterDelays;
    private final Map<Long, QueueSurvey.Arriving> arrivals = new TreeMap<>();

    /** The number of messages in merge sources, by the name of their target queue. Computed on first use. */
    private @Nullable Map<String, Long> merging;

    /** Negative once a chunk was counted without being decoded. The counts are then only upper limits. */
    private int decodeCostLeft = MAX_DECODE_COST;

    private int stepsLeft = MAX_POLICY_STEPS;

    private QueueSurveyor(GroupMachine group, QueueSurvey.Query query, long nowMs) {
        this.group = group;
        this.queues = group.queues();
        this.nowMs = nowMs;
        this.policyChange = query.decodedChange();
        this.policies = queues.exchanges().policies().choiceAfter(policyChange);
        this.overflows = new OverflowForecast(queues, false);
        this.overflowsAfterDelays = new OverflowForecast(queues, true);
        query.arrivals().forEach(each -> arrivals.put(each.queueId(), each));
    }

    /**
     * Responds to a query. Only the subjects QUEUES and MERGE_SOURCES give rows, and only if the query names no session
     * state. All others give a single number: of runs for INTERLEAVED, and otherwise of messages.
     *
     * @param group null if the shard does not have the group; the survey is then empty
     */
    public static QueueSurvey survey(@Nullable GroupMachine group, QueueSurvey.Query query, long nowMs) {
        if (group == null) {
            return QueueSurvey.EMPTY;
        }
        if (query.subject() == QueueSurvey.Subject.INTERLEAVED) {
            long runs = query.queues().stream()
                    .map(each -> group.queues().findEvenIfDeleted(each.queueId()))
                    .mapToLong(queue -> queue == null ? 0 : queue.interleavedRuns())
                    .sum();
            return new QueueSurvey(List.of(), /* nextId= */ 0, /* groupHeapBytes= */ 0, runs, /* quarantined= */ false);
        }
        if (query.subject() == QueueSurvey.Subject.OWN_TTL) {
            return new QueueSurvey(
                    List.of(),
                    /* nextId= */ 0,
                    /* groupHeapBytes= */ 0,
                    new QueueSurveyor(group, query, nowMs).countOwnTtl(query),
                    /* quarantined= */ false);
        }
        if (query.subject() != QueueSurvey.Subject.QUEUES && query.subject() != QueueSurvey.Subject.MERGE_SOURCES) {
            return new QueueSurvey(
                    List.of(),
                    /* nextId= */ 0,
                    /* groupHeapBytes= */ 0,
                    new UnroutedMessages(group, group.queues()).count(query),
                    /* quarantined= */ false);
        }
        return query.presenceId() != 0
                ? new QueueSurvey(
                        List.of(),
                        /* nextId= */ 0,
                        /* groupHeapBytes= */ 0,
                        group.sessionStates().queries().messagesOf(query.presenceId()),
                        /* quarantined= */ false)
                : new QueueSurveyor(group, query, nowMs).page(query);
    }

    /**
     * Returns the rows of the query's queues or, if it names none, of all queues that are not soft-deleted. The page
     * ends after {@link #MAX_QUEUES} queues, or earlier if the budget for chunks or policies is used up.
     */
    private QueueSurvey page(QueueSurvey.Query query) {
        Iterator<QueueSurvey.Proposed> wanted = query.queues().isEmpty()
                ? Stream.iterate(
                                queues.after(query.afterId()),
                                Objects::nonNull,
                                each -> queues.after(each.definition().queueId()))
                        .map(each ->
                                QueueSurvey.Proposed.unchanged(each.definition().queueId()))
                        .iterator()
                : query.queues().stream()
                        .filter(each -> each.queueId() > query.afterId())
                        .iterator();
        List<QueueSurvey.Surveyed> rows = new ArrayList<>();
        long lastId = 0;
        for (int i = 0; i < MAX_QUEUES && decodeCostLeft > 0 && stepsLeft > 0 && wanted.hasNext(); i++) {
            QueueSurvey.Proposed next = wanted.next();
            Queue queue =
                    query.queues().isEmpty() ? queues.find(next.queueId()) : queues.findEvenIfDeleted(next.queueId());
            lastId = next.queueId();
            if (queue != null) {
                rows.add(row(queue, next, query));
            }
        }
        return new QueueSurvey(
                rows,
                wanted.hasNext() ? lastId : 0,
                group.footprint().heap().totalBytes(),
                /* messages= */ 0,
                group.quarantinedIndex() != 0);
    }

    private QueueSurvey.Surveyed row(Queue queue, QueueSurvey.Proposed proposed, QueueSurvey.Query query) {
        QueueDefinition current = queue.definition();
        QueueOptions own = queues.policies().withoutPolicy(current).options();
        QueueStats stats = queue.reportedStats();
        boolean retains = current.isStream() || current.isState();
        long storedCount = current.isStream() ? described(queue, stats).streamMessages() : queue.storedMessages();
        long outboxCount = QueueUsage.waitingFor(queues, current);
        DeferredMessages deferred = queues.deferred();
        long undecidedCount = deferred.count(current.queueId()) - deferred.scheduledCount(current.queueId());
        QueueSurvey.Arriving arriving =
                arrivals.getOrDefault(current.queueId(), QueueSurvey.Arriving.none(current.queueId()));
        long deadLetters = queues.outboxes().deadLetterCount(current);
        // Dead letters in an outbox survive the deletion of their queue, but not that of their group or their delayed
        // exchange.
        boolean losesDeadLetters = query.queues().isEmpty() || current.isDelayQueue();
        return new QueueSurvey.Surveyed(
                current.queueId(),
                current.name(),
                ByteBuffer.wrap(own.toBytes()),
                storedCount + outboxCount + undecidedCount + arriving.results() + (losesDeadLetters ? deadLetters : 0),
                outboxCount
                        + deadLetters
                        + (retains
                                ? storedCount
                                : Math.max(
                                        storedCount - stats.unacked(),
                                        stats.ready() + stats.delayed() + retained(queue, stats))),
                queues.partitions().waitingCount(current) + deferred.scheduledCount(current.queueId()),
                QueueUsage.storedBytes(queue) + deferred.bytes(current.queueId()),
                queue.heap().totalBytes()
                        + deferred.heapBytes(current.queueId())
                        + queues.exchanges().heapBytesOf(current.queueId()),
                proposed.changes()
                                || query.policyChange().hasRemaining()
                                || queues.softDeleted().isFrozen(current.queueId())
                        ? excess(
                                queue,
                                proposal(current, proposed.changes() ? proposed.decoded() : own, query.subject()),
                                storedCount,
                                arriving)
                        : QueueSurvey.Excess.NONE);
    }

    /**
     * Returns the definition that the queue would have. A soft-deleted queue may be undeleted with another role; see
     * {@link QueueSurvey.Proposed#renamed}.
     */
    private QueueDefinition proposal(QueueDefinition current, QueueOptions own, QueueSurvey.Subject subject) {
        QueueDefinition proposed = new QueueDefinition(
                /* controlIndex= */ 0, current.queueId(), /* deadLetterQueueId= */ 0, current.name(), own);
        if (subject == QueueSurvey.Subject.MERGE_SOURCES) {
            return proposed.withRole(QueueRole.mergeSource(current.clientName()));
        }
        boolean renamed = queues.softDeleted().has(current.queueId())
                && !proposed.clientName().equals(current.clientName());
        return proposed.withRole(renamed ? QueueRole.initial(proposed.clientName()) : current.role());
    }

    /** Returns the number of a topic's retained messages, as MQTT uses them; 0 for other queue types. */
    private static long retained(Queue queue, QueueStats stats) {
        return queue.definition().form() != GroupForm.TOPIC
                ? 0
                : described(queue, stats).figures().getOrDefault("retained", 0L);
    }

    private static QueueDetails described(Queue queue, QueueStats stats) {
        return queue.addDetails(new QueueDetails(stats, List.of(), null));
    }

    /**
     * Estimates how many messages overflow and expiry would drop under the proposed definition.
     *
     * @param storedCount the number of messages in the queue
     * @param arriving the messages that wait for the queue in outboxes
     */
    private QueueSurvey.Excess excess(
            Queue queue, QueueDefinition proposed, long storedCount, QueueSurvey.Arriving arriving) {
        QueueDefinition current = queue.definition();
        MessageLoad incoming =
                new MessageLoad(arriving.messages(), arriving.bytes()).plus(overflows.deadLettersFor(current));
        if (storedCount + incoming.messages() == 0 && waitingToMerge(current) == 0) {
            return QueueSurvey.Excess.NONE;
        }
        QueueOptions own = proposed.options();
        boolean undeletes = queues.softDeleted().isFrozen(current.queueId());
        PolicySpec policy = queues.policies().choose(proposed, this::choose, policyChange);
        QueueDefinition next = new QueueDefinition(
                        /* controlIndex= */ 0,
                        /* queueId= */ 0,
                        /* deadLetterQueueId= */ 0,
                        current.name(),
                        policy == null ? own : policy.over(own))
                .succeeding(current, group.context().shard())
                .withCreatedSinceFormat4(current.createdSinceFormat4());
        long skipped = QueueSurvey.shortensSubscriptionTtl(current.options(), next.options())
                ? queue.skippedBy(nowMs + QueueSurvey.SOON_MS, next.options())
                : 0;
        long expiring = skipped + expiringUnder(next, queue, storedCount, arriving.messages());
        long idleMs = policy == null || !LocalQueueIds.isLocal(current.queueId()) ? 0 : policy.idleMs();
        long formerIdleMs = queues.policies().idleMs(current.queueId());
        // For comparison: if the queue stayed soft-deleted, no message would arrive in it.
        MessageLoad incomingAnyway = undeletes ? new MessageLoad(0, 0) : incoming;
        long atOnce = Math.max(
                0, overflows.dropped(queue, next, incoming) - overflows.dropped(queue, current, incomingAnyway));
        long whenDue = overflowsAfterDelays.dropped(queue, next, incoming)
                - overflowsAfterDelays.dropped(queue, current, incomingAnyway);
        return new QueueSurvey.Excess(
                Math.max(atOnce, whenDue),
                expiring,
                skipped > 0
                        ? QueueSurvey.subscriptionTtlMs(next.options())
                        : next.ttl().ms(),
                decodeCostLeft >= 0 && whenDue <= Math.max(atOnce, expiring),
                queue.stats().consumers() == 0 && (formerIdleMs == 0 || idleMs < formerIdleMs) ? idleMs : 0,
                next.hasDeadLetterExchange());
    }

    /** Estimates how many more messages would expire soon under the next definition, or after an undeletion. */
    private long expiringUnder(QueueDefinition next, Queue queue, long storedCount, long arrivingCount) {
        QueueDefinition current = queue.definition();
        long max = next.keepsUnacked() ? Math.min(storedCount, queue.removableCount()) : storedCount;
        if (queues.softDeleted().isFrozen(current.queueId())) {
            // Expiry in a delayed exchange's queue delivers a message, so it is no loss.
            return current.isDelayQueue() || current.isState()
                    ? 0
                    : Math.min(max, expiringAfterUndelete(queue, next.ttl()));
        }
        boolean removesFloors = current.keepsUnacked() && !next.keepsUnacked();
        if (!removesFloors && !QueueSurvey.shortensLife(current.options(), next.options())) {
            return 0;
        }
        // The TTL of a forwarded or merged message starts when the message arrives.
        boolean expiresArrivals = next.ttl().ms() > 0 && next.ttl().ms() <= QueueSurvey.SOON_MS;
        return Math.min(max, expiring(queue, removesFloors ? Ttl.NEVER : current.ttl(), next.ttl()))
                + (expiresArrivals ? arrivingCount + waitingToMerge(current) : 0);
    }

    /** Returns the number of messages that merges will still move into the queue. */
    private long waitingToMerge(QueueDefinition target) {
        if (merging == null) {
            merging = new TreeMap<>();
            for (Queue source : queues.all()) {
                WorkBacklog backlog = source.backlog();
                if (backlog != null
                        && !backlog.mergeTarget().isEmpty()
                        && !queues.softDeleted().has(source.definition().queueId())) {
                    merging.merge(backlog.mergeTarget(), source.storedMessages(), Long::sum);
                }
            }
        }
        return merging.getOrDefault(target.name(), 0L);
    }

    /** Returns the policy that would apply after the query's change, or null for none. Charges the query's budget. */
    private @Nullable PolicySpec choose(String name, PolicyTarget target) {
        stepsLeft -= queues.exchanges().policies().maxSteps(name) + Policies.MAX_STATES;
        return policies.apply(name, target);
    }

    /**
     * Counts the messages that would expire soon after an undeletion. The time for which the queue was soft-deleted
     * does not count towards the TTL, and nothing expires under an expiry hold.
     */
    private long expiringAfterUndelete(Queue queue, Ttl next) {
        long byMs = nowMs + QueueSurvey.SOON_MS;
        Ttl after = next.with(next.pause().withLockoutEnded(nowMs));
        Ttl before = queue.definition().ttl().with(after.pause());
        return count(
                queue,
                chunk -> chunk.hasVersion1() || chunk.firstExpiryMs(after) <= byMs,
                run -> after.expired(run, after.expiryMs(run) < before.expiryMs(run) ? byMs : nowMs));
    }

    /** Counts the messages that a shorter TTL would expire soon, and earlier than the current TTL would. */
    private long expiring(Queue queue, Ttl before, Ttl next) {
        long byMs = nowMs + QueueSurvey.SOON_MS;
        // Ignore a pause of expiry, since it only postpones the loss.
        Ttl after = next.pause().isPaused() ? next.unpaused() : next;
        return count(
                queue,
                chunk -> chunk.hasVersion1() || after.queueExpiryMs(chunk.minTtlFromMs()) <= byMs,
                run -> after.expiryMs(run) <= byMs && after.expiryMs(run) < before.expiryMs(run));
    }

    /** Returns an upper limit for the number of messages that have their own TTL in the query's queues. */
    private long countOwnTtl(QueueSurvey.Query query) {
        Ttl none = new Ttl(0, Ttl.UNCHANGED);
        long sum = 0;
        for (QueueSurvey.Proposed each : query.queues()) {
            Queue queue = queues.findEvenIfDeleted(each.queueId());
            if (queue != null) {
                sum += count(
                        queue, chunk -> chunk.firstExpiryMs(none) != Run.NEVER, run -> none.expiryMs(run) != Run.NEVER);
            }
        }
        return sum;
    }

    /**
     * Counts the messages that expire, and charges the query's budget for the chunks. Once that is used up, a chunk
     * that may contain such a message is counted in full without being decoded.
     *
     * @param mayExpire false only for a chunk in which no run passes {@code expires}
     */
    private long count(Queue queue, Predicate<Chunk> mayExpire, Predicate<Run> expires) {
        long[] count = {0};
        queue.forEachDeliverable(
                chunk -> {
                    boolean concerned = mayExpire.test(chunk);
                    decodeCostLeft -= concerned ? chunk.decodeCost() : 0;
                    if (concerned && decodeCostLeft < 0) {
                        count[0] += chunk.messages();
                    }
                    return concerned && decodeCostLeft >= 0;
                },
                run -> count[0] += expires.test(run) ? run.count() : 0);
        return count[0];
    }
}
