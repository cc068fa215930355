package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides how a queue, a queue group or a subscription is deleted. A deletion is <em>soft</em> where possible: the item
 * and its messages are kept for a grace period, in which they can be undeleted. The shards are first queried for the
 * item's size (a <em>survey</em>). Safe for any thread.
 */
public final class SoftDeletions {
    private static final String NO_CAPACITY = "the nodes lack the disk space or the memory for a grace period";
    private static final String IN_MEMORY = "its messages are in memory";

    private final ControlService control;
    private final ControlState state;
    private final Surveys surveys;

    /** How an item is deleted. */
    public sealed interface Choice {
        /** With this command, for a grace period. */
        record Soft(ControlCommand command) implements Choice {}

        /** Permanently, for a reason that follows the word "since". */
        record ForGood(String reason) implements Choice {}

        /** Not at all. A permanent deletion could hit a subscription that has just been created. */
        record Unknown() implements Choice {}

        /** Not now. */
        record Unavailable(String message) implements Choice {}

        /** Not now, since a shard of that home group or of its partitions has not responded. */
        record Unanswered(GroupRecord home, Throwable failure) implements Choice {}
    }

    public SoftDeletions(ControlService control, DataShards shards) {
        this.control = control;
        this.state = control.state();
        this.surveys = new Surveys(state, shards);
    }

    /** Chooses a soft or a permanent deletion. It never refuses, because programs delete queues to free capacity. */
    public Future<Choice> of(SoftDeleteCommand.RetireItem retire) {
        TenantRecord tenant = state.tenant(retire.tenant());
        GroupRecord group = tenant == null ? null : tenant.groups().get(retire.group());
        if (!state.has(FormatFeature.KEPT_QUEUES)) {
            return forGood(
                    "that needs format version " + FormatFeature.KEPT_QUEUES.since() + ": " + FormatVersion.REMEDY);
        }
        if (tenant == null || group == null) {
            // The control shard decides whether the group exists, since this node's copy of its state may lag.
            return Future.succeededFuture(new Choice.Soft(retire));
        }
        if (!SoftDeleteRules.canKeep(state, group)) {
            return forGood(IN_MEMORY);
        }
        return Future.all(survey(tenant, retire)).transform(asked -> {
            if (asked.failed()) {
                return Future.succeededFuture(new Choice.Soft(retire));
            }
            List<QueueSurvey> found = asked.result().list();
            KeptContents contents = contents(found, retire.queue().isEmpty());
            ControlCommand counted = new SoftDeleteCommand.RetireItem(
                    retire.tenant(), retire.group(), retire.queue(), retire.keepMs(), contents);
            return found.stream().anyMatch(QueueSurvey::quarantined)
                    ? forGood("the group is quarantined")
                    : ifRoom(tenant, contents, counted);
        });
    }

    private static Future<Choice> forGood(String reason) {
        return Future.succeededFuture(new Choice.ForGood(reason));
    }

    private Future<Choice> ifRoom(TenantRecord tenant, KeptContents contents, ControlCommand retire) {
        return control.eraser()
                .hasCapacityFor(tenant, contents)
                .map(room -> room ? new Choice.Soft(retire) : new Choice.ForGood(NO_CAPACITY));
    }

    private List<Future<QueueSurvey>> survey(TenantRecord tenant, SoftDeleteCommand.RetireItem retire) {
        return tenant.withSiblings(retire.group()).stream()
                .flatMap(part -> retire.queue().isEmpty()
                        ? Stream.of(surveys.all(part))
                        : Stream.ofNullable(part.queues().get(retire.queue()))
                                .map(queue -> surveys.one(part, queue.id())))
                .toList();
    }

    private static KeptContents contents(List<QueueSurvey> found, boolean withGroups) {
        long groupBytes = withGroups
                ? found.stream().mapToLong(QueueSurvey::groupHeapBytes).sum()
                : 0;
        return found.stream()
                .flatMap(survey -> survey.queues().stream())
                .map(row -> new KeptContents(row.messages(), row.bytes(), row.heapBytes()))
                .reduce(new KeptContents(/* messages= */ 0, /* bytes= */ 0, groupBytes), KeptContents::plus);
    }

    /** Chooses for a subscription. */
    public Future<Choice> of(ControlCommand.DropSubscription drop, long keepMs) {
        TenantRecord tenant = state.tenant(drop.tenant());
        List<QueuePart> parts = tenant == null ? List.of() : tenant.parts(drop.group(), drop.queue());
        if (!state.has(FormatFeature.KEPT_SUBSCRIPTIONS)) {
            return forGood("that needs format version " + FormatFeature.KEPT_SUBSCRIPTIONS.since() + " ("
                    + FormatVersion.REMEDY + ")");
        } else if (tenant == null || parts.isEmpty()) {
            return Future.succeededFuture(new Choice.Unknown());
        } else if (!SoftDeleteRules.canKeep(state, parts.get(0).group())) {
            return forGood(IN_MEMORY);
        }
        return surveys.subscription(parts, drop.subscription(), 0)
                .compose(
                        found -> keep(tenant, drop, found, keepMs),
                        failure -> Future.succeededFuture(
                                new Choice.Unanswered(parts.get(0).group(), failure)));
    }

    private Future<Choice> keep(
            TenantRecord tenant, ControlCommand.DropSubscription drop, List<SubscriptionSurvey> found, long keepMs) {
        List<SubscriptionSurvey> durable = found.stream()
                .filter(part -> !part.named().isEmpty() && part.obstacle().isEmpty())
                .toList();
        String obstacle = obstacle(found, durable);
        if (!obstacle.isEmpty()) {
            return forGood(obstacle);
        } else if (durable.isEmpty()) {
            return Future.succeededFuture(new Choice.Unknown());
        } else if (found.stream().anyMatch(part -> part.nextId() == 0)) {
            // The command deletes only subscriptions with ids below nextId, so it would skip that partition.
            return Future.succeededFuture(
                    new Choice.Unavailable("a partition of the queue is being created or moved: try again"));
        }
        KeptContents contents = durable.stream()
                .map(part -> new KeptContents(part.messages(), part.bytes(), part.heapBytes()))
                .reduce(KeptContents.NONE, KeptContents::plus);
        var retire = new SoftDeleteCommand.RetireSubscription(
                drop.tenant(),
                drop.group(),
                drop.queue(),
                durable.get(0).named().get(0),
                keepMs,
                contents,
                found.stream().map(SubscriptionSurvey::nextId).toList());
        return ifRoom(tenant, contents, retire);
    }

    /** Returns the reason why the subscription cannot be soft-deleted, or an empty string. */
    private static String obstacle(List<SubscriptionSurvey> found, List<SubscriptionSurvey> durable) {
        if (durable.stream().anyMatch(part -> part.runs() > SubscriptionSurvey.MAX_RUNS)) {
            return "it has too many messages that are delayed, or that others of its filter have yet to read";
        }
        return found.stream()
                .filter(part -> durable.isEmpty() || part.nextId() == 0)
                .map(SubscriptionSurvey::obstacle)
                .filter(obstacle -> !obstacle.isEmpty())
                .findFirst()
                .orElse("");
    }
}
