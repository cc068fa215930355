package io.sluice.tenantmanager.service.forecast;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that a deletion, a purge or a subscription's seek would drop, for the forecast of
 * {@link Consequences}. {@link #known} returns the losses that need no query, and the other methods mostly return
 * queries for the data shards.
 *
 * <p>A <em>soft-deleted</em> queue, group or subscription can be undeleted until it is <em>erased</em>. Safe for any
 * thread.
 */
record DeletionConsequences(Surveys surveys) {
    /** Returns the name of the tenant in which the command deletes or purges something, or null. */
    static @Nullable String tenantOf(ControlCommand command) {
        boolean deletes = command instanceof SoftDeleteCommand.RetireItem
                || command instanceof SoftDeleteCommand.RetireSubscription
                || command instanceof SoftDeleteCommand.EraseItems
                || command instanceof OffboardingCommand.RetireTenant
                || command instanceof ControlCommand.DeleteTenant
                || command instanceof ControlCommand.DeleteGroup
                || command instanceof ControlCommand.DeleteQueue
                || command instanceof ControlCommand.PurgeQueue
                || command instanceof ControlCommand.DropSubscription;
        return deletes ? command.target().split(":", 2)[0] : null;
    }

    /** Returns the losses that need no query, because their counts are in the command or in the control state. */
    List<Consequence> known(ControlCommand command, TenantRecord tenant) {
        if (command instanceof SoftDeleteCommand.RetireItem retire) {
            String address = retire.group() + (retire.queue().isEmpty() ? "" : "/" + retire.queue());
            return List.of(deleted(address, messages(retire.contents()))
                    .undoneBy("sluice " + (retire.queue().isEmpty() ? "group" : "queue") + " undelete " + tenant.name()
                            + " " + address));
        } else if (command instanceof OffboardingCommand.RetireTenant retire) {
            Consequence loss = deleted(
                    "tenant " + tenant.name(),
                    retire.contents() == null
                            ? Consequence.UNCOUNTED
                            : retire.contents().messages());
            return List.of(retire.keepMs() == 0 ? loss : loss.undoneBy("sluice tenant undelete " + tenant.name()));
        } else if (command instanceof SoftDeleteCommand.EraseItems erase) {
            return erase.ids().stream()
                    .map(surveys.state().offboarding().items().of(tenant.id())::get)
                    .filter(Objects::nonNull)
                    .flatMap(item -> Stream.concat(Stream.of(item), erasedWith(tenant, item)))
                    .distinct()
                    .map(DeletionConsequences::erased)
                    .toList();
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return Stream.ofNullable(tenant.groups().get(delete.group()))
                    .flatMap(group -> softDeletedIn(tenant, group))
                    .map(DeletionConsequences::erased)
                    .toList();
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return tenant.parts(delete.group(), delete.queue()).stream()
                    .flatMap(part -> softDeletedSubscriptions(part.queue()))
                    .map(DeletionConsequences::erased)
                    .toList();
        } else if (command instanceof ControlCommand.DeleteTenant) {
            return softDeleted(tenant).map(DeletionConsequences::erased).toList();
        }
        return List.of();
    }

    private Stream<DeletedItem> softDeleted(TenantRecord tenant) {
        return surveys.state().offboarding().items().of(tenant.id()).values().stream()
                .filter(DeletedItem::mayHaveMessages);
    }

    /** Returns the other soft-deleted items that are erased with this one. */
    private Stream<DeletedItem> erasedWith(TenantRecord tenant, DeletedItem item) {
        if (item.isGroup()) {
            return softDeletedIn(tenant, item.home());
        }
        return item.isSubscription() ? Stream.empty() : softDeletedSubscriptions(item.queueIn(item.home()));
    }

    private Stream<DeletedItem> softDeletedSubscriptions(QueueRecord queue) {
        return surveys.state().offboarding().items().subscriptionsOf(queue.id()).stream()
                .filter(DeletedItem::mayHaveMessages);
    }

    /** Returns the losses of the soft-deleted subscriptions that are erased because their queue's type changes. */
    List<Consequence> erasedByForm(TenantRecord after) {
        return softDeleted(after)
                .filter(DeletedItem::isSubscription)
                .filter(item -> {
                    QueueRecord was = item.queueIn(item.home());
                    QueueRecord now = after.present(item.home()).queues().get(item.queue());
                    return now != null && now.id() == was.id() && now.form() != was.form();
                })
                .map(DeletionConsequences::erased)
                .toList();
    }

    /** Returns the soft-deleted items within the group, which are erased with it. */
    private Stream<DeletedItem> softDeletedIn(TenantRecord tenant, GroupRecord group) {
        return softDeleted(tenant).filter(item -> !item.isGroup() && item.home().id() == group.id());
    }

    static Consequence purgedTenant(OffboardingCommand.PurgeTenant purge) {
        long messages = purge.contents() == null
                ? Consequence.UNCOUNTED
                : purge.contents().messages();
        return purged("deleted tenant " + purge.tenant(), messages);
    }

    static Consequence erased(DeletedItem item) {
        long messages = messages(item.contents());
        return Consequence.loss("deleted " + item.describe() + ": is erased with " + text(messages), messages);
    }

    private static long messages(@Nullable KeptContents contents) {
        return contents == null ? Consequence.UNCOUNTED : contents.messages();
    }

    private static Consequence deleted(String subject, long messages) {
        return Consequence.loss(subject + ": is deleted with " + text(messages), messages);
    }

    private static String text(long messages) {
        return messages == Consequence.UNCOUNTED
                ? "its messages, which could not be counted"
                : plural(messages, "message");
    }

    /** Returns the queries that count the command's losses in the data shards. */
    Stream<ConsequenceQuery> about(ControlCommand command, TenantRecord tenant) {
        if (command instanceof OffboardingCommand.RetireTenant) {
            return tenant.homeGroups().values().stream()
                    .filter(group -> ShardNumbers.isMemoryShard(group.shard()))
                    .map(group -> ofGroup(List.of(group)));
        } else if (command instanceof ControlCommand.DeleteTenant) {
            return tenant.homeGroups().keySet().stream()
                    .map(tenant::withSiblings)
                    .map(this::ofGroup);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return Stream.of(tenant.withSiblings(delete.group()))
                    .filter(groups -> !groups.isEmpty())
                    .map(this::ofGroup);
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return about(
                    tenant.parts(delete.group(), delete.queue()),
                    parts -> count(
                            parts,
                            QueueSurvey.Surveyed::messages,
                            sum -> deleted(delete.group() + "/" + delete.queue(), sum)));
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return about(
                    tenant.parts(purge.group(), purge.queue()),
                    parts -> count(
                            parts,
                            row -> row.purgeable() - (Partitions.numberIn(purge.group()) == 0 ? row.forwarding() : 0),
                            sum -> purged(purge.group() + "/" + purge.queue(), sum)));
        } else if (command instanceof SoftDeleteCommand.RetireSubscription retire) {
            String undoCommand = "sluice queue undelete " + tenant.name() + " " + retire.group() + "/" + retire.queue()
                    + " --subscription " + retire.subscription().name();
            return about(
                    tenant.parts(retire.group(), retire.queue()),
                    parts -> ofSubscription(parts, retire.forGood())
                            .map(losses -> losses.stream()
                                    .map(loss -> loss.undoneBy(undoCommand))
                                    .toList()));
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return about(tenant.parts(drop.group(), drop.queue()), parts -> ofSubscription(parts, drop));
        }
        return Stream.empty();
    }

    /** Returns one query for all partitions, so that the whole queue is uncounted if one partition does not respond. */
    private static Stream<ConsequenceQuery> about(
            List<QueuePart> parts, Function<List<QueuePart>, Future<List<Consequence>>> ask) {
        return parts.stream().limit(1).map(first -> new ConsequenceQuery(first.group(), () -> ask.apply(parts)));
    }

    private Future<List<Consequence>> count(
            List<QueuePart> parts, Function<QueueSurvey.Surveyed, Long> figure, Function<Long, Consequence> loss) {
        return PartitionCalls.each(
                        parts, part -> surveys.one(part.group(), part.queue().id()))
                .map(found -> sum(found, figure).map(loss).stream().toList());
    }

    private static Optional<Long> sum(List<QueueSurvey> found, Function<QueueSurvey.Surveyed, Long> figure) {
        return found.stream()
                .flatMap(survey -> survey.queues().stream())
                .map(figure)
                .reduce(Long::sum);
    }

    private ConsequenceQuery ofGroup(List<GroupRecord> withSiblings) {
        GroupRecord home = withSiblings.get(0);
        return new ConsequenceQuery(
                home,
                () -> PartitionCalls.each(withSiblings, group -> group, surveys::all)
                        .map(found -> List.of(deleted(
                                home.name(),
                                sum(found, QueueSurvey.Surveyed::messages).orElse(0L)))));
    }

    ConsequenceQuery ofQueue(GroupRecord group, long queueId, String subject) {
        return new ConsequenceQuery(
                group,
                () -> surveys.one(group, queueId)
                        .map(found -> found.queues().stream()
                                .map(row -> deleted(subject, row.messages()))
                                .toList()));
    }

    ConsequenceQuery ofSessionState(GroupRecord group, long sessionStateId) {
        String subject = "session state " + group.name() + "/" + sessionStateId;
        Consequence offsets = Consequence.risk(subject + ": is a consumer group, which loses its committed offsets");
        return new ConsequenceQuery(
                group,
                () -> surveys.isConsumerGroup(group, sessionStateId)
                        .compose(hasOffsets -> hasOffsets
                                ? Future.succeededFuture(List.of(offsets))
                                : surveys.messagesOfSessionState(group, sessionStateId)
                                        .map(count -> List.of(deleted(subject, count)))));
    }

    ConsequenceQuery ofPurge(GroupRecord group, long queueId) {
        return new ConsequenceQuery(
                group,
                () -> surveys.one(group, queueId)
                        .map(found -> found.queues().stream()
                                .map(row -> purged(group.name() + "/" + row.name(), row.purgeable()))
                                .toList()));
    }

    private static Consequence purged(String subject, long messages) {
        return Consequence.loss(subject + ": the purge drops " + text(messages), messages);
    }

    private Future<List<Consequence>> ofSubscription(List<QueuePart> parts, ControlCommand.DropSubscription drop) {
        if (!drop.delete()) {
            return ofSubscription(
                    drop.tenant(),
                    parts,
                    drop.subscription(),
                    found -> purged(found.subject, found.sum.lag()).undoneBy(found.seekBack));
        }
        // Any message that is still in an outbox may be for this subscription.
        return PartitionCalls.each(
                        parts,
                        part -> surveys.inbound(part.group())
                                .map(all -> all.at(part.queue().id()).messages()))
                .map(counts -> counts.stream().mapToLong(Long::longValue).sum())
                .compose(arriving -> ofSubscription(
                        drop.tenant(),
                        parts,
                        drop.subscription(),
                        found -> deleted(found.subject, found.sum.lag() + found.sum.unacked() + arriving)));
    }

    ConsequenceQuery ofSeek(String tenant, List<QueuePart> parts, String name, StartPosition to) {
        return new ConsequenceQuery(
                parts.get(0).group(),
                () -> ofSubscription(tenant, parts, name, found -> {
                    long skipped = maxSkipped(found.sum, to);
                    return Consequence.loss(
                                    found.subject + ": skips "
                                            + (skipped == 0 ? "no message" : "up to " + text(skipped)),
                                    skipped)
                            .undoneBy(found.seekBack);
                }));
    }

    /**
     * Returns the maximum number of messages that the seek skips. For a time, that is the whole backlog, since only the
     * shard can map a time to an offset.
     */
    private static long maxSkipped(SubscriptionStats found, StartPosition to) {
        return switch (to.kind()) {
            case EARLIEST -> 0;
            case OFFSET -> Math.max(0, Math.min(found.lag() + found.unacked(), to.value() - found.offset()));
            case DEFAULT, LATEST, LAST, TIME -> found.lag() + found.unacked();
        };
    }

    private record Subscribed(String subject, SubscriptionStats sum, String seekBack) {}

    private Future<List<Consequence>> ofSubscription(
            String tenant, List<QueuePart> parts, String name, Function<Subscribed, Consequence> loss) {
        String subject = QueuePart.addressOf(parts) + ", subscription '" + name + "'";
        return PartitionCalls.each(
                        parts,
                        part -> surveys.shards()
                                .subscription(
                                        part.group().shard(),
                                        part.group().id(),
                                        part.queue().id(),
                                        name))
                .map(found -> found.stream()
                        .flatMap(Optional::stream)
                        .reduce(PartitionSums::plus)
                        .map(sum -> loss.apply(new Subscribed(subject, sum, seeks(tenant, parts, found))))
                        .stream()
                        .toList());
    }

    /** Returns the command lines that move a stream's subscription back to its current position. */
    private static String seeks(String tenant, List<QueuePart> parts, List<Optional<SubscriptionStats>> found) {
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < parts.size() && parts.get(i).queue().form() == GroupForm.STREAM; i++) {
            String seek = "sluice queue seek " + tenant + " " + parts.get(i).address() + " --subscription ";
            found.get(i).ifPresent(each -> commands.add(seek + each.name() + " --to " + each.offset()));
        }
        return String.join(" && ", commands);
    }
}
