package io.sluice.tenantmanager.service.forecast;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forecasts the messages that {@code queue undelete --merge} drops or puts at risk. Such a <em>merge</em> moves the
 * messages of a soft-deleted queue, the <em>source</em>, into the <em>successor</em>, which is the queue that now has
 * its name. The TTL and length limits of both can drop messages meanwhile. Safe for any thread.
 *
 * @param sources the partitions of the source
 * @param begins true if the merge has yet to begin, so that the source is still soft-deleted
 */
public record MergeConsequences(Surveys surveys, List<QueuePart> sources, String successor, boolean begins) {
    private static final String RAISE_LIMIT = ", so raise its limit first";

    /** One partition of the source or of the successor, with its effective options. */
    private record Side(QueueOptions options, long messages, long bytes) {}

    /** The shard's responses for one partition. See {@link Surveys#withOwnTtl} for {@code ownTtlCount}. */
    private record ShardFacts(
            QueueSurvey source,
            QueueSurvey target,
            long ownTtlCount,
            Optional<LocalsPage.TemporaryQueueRow> localTarget) {}

    public List<ConsequenceQuery> all() {
        return sources.stream()
                .map(source -> new ConsequenceQuery(
                        source.group(),
                        mayMatchPolicy(source)
                                ? ConsequenceQuery.IfUnavailable.REFUSE
                                : ConsequenceQuery.IfUnavailable.WARN,
                        () -> ask(source)))
                .toList();
    }

    /**
     * Returns whether a policy may match the source by accident. A source is undeleted under an internal name, and
     * format version 5 matches policies against that name.
     */
    private boolean mayMatchPolicy(QueuePart source) {
        return begins && !source.queue().role().hasOrigin();
    }

    private Future<List<Consequence>> ask(QueuePart source) {
        GroupRecord group = source.group();
        QueueRecord defined = group.queues().get(successor);
        long targetId = defined == null ? LocalQueueIds.of(group.id(), successor) : defined.id();
        Future<QueueSurvey> sourceSurvey = begins
                ? surveys.afterUndelete(source, successor)
                : surveys.one(group, source.queue().id());
        Future<QueueSurvey> target = surveys.one(group, targetId);
        Future<Long> ownTtl = surveys.withOwnTtl(source);
        Future<Optional<LocalsPage.TemporaryQueueRow>> temporary = defined == null
                ? TemporaryQueueLookup.find(surveys.state(), surveys.shards(), group, successor)
                : Future.succeededFuture(Optional.empty());
        return Future.all(sourceSurvey, target, ownTtl, temporary)
                .map(all -> new ShardFacts(sourceSurvey.result(), target.result(), ownTtl.result(), temporary.result()))
                .compose(facts -> HomePolicies.read(
                        surveys.shards(), sources.get(0).group(), policies -> list(source, facts, policies)));
    }

    private List<Consequence> list(QueuePart part, ShardFacts facts, HomePolicies policies) {
        QueueSurvey from = facts.source;
        QueueSurvey to = facts.target;
        List<Consequence> found = new ArrayList<>(OptionConsequences.excess(part.group(), from));
        if (from.queues().isEmpty() || to.queues().isEmpty()) {
            return found;
        }
        QueueSurvey.Surveyed row = from.queues().get(0);
        String subject = part.group().name() + "/" + successor + ": ";
        // A source from format 5 has no role in its record, but a newer shard treats it as if it had.
        QueueRecord queue =
                surveys.state().has(FormatFeature.QUEUE_ROLES) ? part.queue().withMergesInto(successor) : part.queue();
        Side source = new Side(policies.effective(queue), row.messages(), row.bytes());
        PolicySpec policy = mayMatchPolicy(part) ? policies.choose(queue, queue.options()) : null;
        long foreign = policy == null ? 0 : droppedByPolicy(source, queue.options(), row.excess());
        if (policy != null && foreign > 0) {
            String what = subject + "before format version " + FormatFeature.QUEUE_ROLES.since() + ", policy '"
                    + policy.name() + "' matches the internal queue " + queue.name() + ", and drops up to " + foreign
                    + " of " + plural(row.messages(), "message") + "; exclude that name from its pattern, or "
                    + FormatVersion.REMEDY;
            return List.of(Consequence.loss(what, foreign).needingForce());
        }
        QueueSurvey.Surveyed target = to.queues().get(0);
        QueueRecord named = new QueueRecord(
                target.queueId(),
                successor,
                target.ownOptions(),
                new TreeMap<>(),
                /* revision= */ 0,
                /* ready= */ true);
        ofTransfer(
                        subject,
                        source,
                        new Side(policies.effective(named), target.messages(), target.bytes()),
                        facts.ownTtlCount)
                .ifPresent(found::add);
        facts.localTarget
                .filter(temporary -> source.messages > 0)
                .flatMap(temporary -> automaticDeletion(temporary, policies.choose(named, named.options())))
                .map(when -> Consequence.loss(
                        subject + "is deleted " + when + ", with up to " + plural(source.messages, "merged message")
                                + "; define the queue first, or use --as",
                        source.messages))
                .ifPresent(found::add);
        return found;
    }

    /** Describes when a temporary queue is deleted automatically, if ever. */
    private static Optional<String> automaticDeletion(
            LocalsPage.TemporaryQueueRow temporary, @Nullable PolicySpec policy) {
        if (temporary.autoDelete()) {
            return Optional.of("when its last consumer leaves");
        }
        return Stream.of(temporary.idleMs(), policy == null ? 0L : policy.idleMs())
                .filter(idleMs -> idleMs > 0)
                .min(Long::compare)
                .map(idleMs -> "after " + idleMs + " ms without use");
    }

    /**
     * Returns the number of messages that the policy would drop. Delayed messages count too, since the policy's limits
     * apply to them when they are due.
     */
    private static long droppedByPolicy(Side source, QueueOptions own, QueueSurvey.Excess excess) {
        return Math.max(
                QueueSurvey.shortensLife(own, source.options) ? excess.expiring() : 0,
                QueueSurvey.overflowing(source.options, source.messages, source.bytes)
                        - QueueSurvey.overflowing(own, source.messages, source.bytes));
    }

    /**
     * Returns the effect of the successor's time to live and length limits. A merge uses only free capacity, so it
     * keeps a successor with a limit full until the source is empty.
     */
    private Optional<Consequence> ofTransfer(String subject, Side source, Side target, long ownTtlCount) {
        long lifeMs = QueueSurvey.lifeMs(target.options);
        if (source.messages > 0 && lifeMs > 0 && lifeMs <= QueueSurvey.SOON_MS) {
            return Optional.of(Consequence.loss(
                    subject + "a time to live of " + lifeMs + " ms drops up to "
                            + plural(source.messages, "merged message"),
                    source.messages));
        }
        long waiting = Math.min(
                source.messages,
                QueueSurvey.countOverLimits(
                        target.options.get(QueueOption.MAX_MESSAGES),
                        target.options.get(QueueOption.MAX_BYTES),
                        source.messages + target.messages,
                        source.bytes + target.bytes));
        if (waiting == 0) {
            return Optional.empty();
        }
        String full = subject + "has no capacity for " + waiting + " of " + plural(source.messages, "merged message")
                + " yet, and stays full until all have arrived";
        if (target.options.get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST) {
            boolean overfills = !surveys.state().has(FormatFeature.ROOM_FOR_DELAYED)
                    && target.options.get(QueueOption.DELAY_MS) > 0
                    && target.options.get(QueueOption.BOUNDS).equals("ready");
            String what = overfills
                    ? subject + "drops up to " + plural(waiting, "message") + " when the merged messages are due"
                    : full + "; meanwhile each publish drops its oldest message";
            return Optional.of(Consequence.loss(what + RAISE_LIMIT, waiting));
        }
        return Optional.of(ofWaiting(full, waiting, QueueSurvey.lifeMs(source.options), ownTtlCount));
    }

    /** Returns the effect on the messages that wait for capacity in the successor. They can expire meanwhile. */
    private static Consequence ofWaiting(String full, long waiting, long ttlMs, long ownTtlCount) {
        if (ttlMs > 0) {
            return Consequence.loss(
                    full + "; waiting messages expire by a time to live of " + ttlMs + " ms" + RAISE_LIMIT, waiting);
        } else if (ownTtlCount == Consequence.UNCOUNTED) {
            return Consequence.note(full + "; waiting messages that have their own time to live may expire");
        }
        long expiring = Math.min(waiting, ownTtlCount);
        return expiring == 0
                ? Consequence.note(full)
                : Consequence.loss(
                        full + "; the messages' own time to live drops up to " + plural(expiring, "waiting message")
                                + RAISE_LIMIT,
                        expiring);
    }
}
