package io.sluice.tenantmanager.service;

import static io.sluice.tenantmanager.service.Consequence.several;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.KeepingCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what deletions and purges drop. Safe for any thread. */
record DeletionQuestions(Surveys surveys) {
    /** The tenant of which the command deletes or purges something, or null. */
    static @Nullable String tenantOf(ControlCommand command) {
        boolean deletes = command instanceof KeepingCommand.RetireItem
                || command instanceof KeepingCommand.EraseItems
                || command instanceof OffboardingCommand.RetireTenant
                || command instanceof ControlCommand.DeleteTenant
                || command instanceof ControlCommand.DeleteGroup
                || command instanceof ControlCommand.DeleteQueue
                || command instanceof ControlCommand.PurgeQueue
                || command instanceof ControlCommand.DropSubscription;
        return deletes ? command.target().split(":", 2)[0] : null;
    }

    /** What was counted before the command was made. */
    List<Consequence> known(ControlCommand command, TenantRecord tenant) {
        if (command instanceof KeepingCommand.RetireItem retire) {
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
        } else if (command instanceof KeepingCommand.EraseItems erase) {
            return erase.ids().stream()
                    .map(surveys.state().offboarding().items().of(tenant.id())::get)
                    .filter(Objects::nonNull)
                    .map(DeletionQuestions::erased)
                    .toList();
        }
        return List.of();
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
                : several(messages, "message");
    }

    Stream<ShardQuestion> about(ControlCommand command, TenantRecord tenant) {
        if (command instanceof OffboardingCommand.RetireTenant) {
            return tenant.groups().values().stream()
                    .filter(group -> ShardNumbers.isMemoryShard(group.shard()))
                    .map(this::ofGroup);
        } else if (command instanceof ControlCommand.DeleteTenant) {
            return tenant.groups().values().stream().map(this::ofGroup);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return tenant.withSiblings(delete.group()).stream().map(this::ofGroup);
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return partitions(
                    tenant,
                    delete.group(),
                    delete.queue(),
                    (group, queue) -> ofQueue(group, queue.id(), group.name() + "/" + queue.name()));
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return partitions(tenant, purge.group(), purge.queue(), (group, queue) -> ofPurge(group, queue.id()));
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return partitions(tenant, drop.group(), drop.queue(), (group, queue) -> ofSubscription(group, queue, drop));
        }
        return Stream.empty();
    }

    private static Stream<ShardQuestion> partitions(
            TenantRecord tenant,
            String home,
            String name,
            BiFunction<GroupRecord, QueueRecord, ShardQuestion> question) {
        return tenant.withSiblings(home).stream()
                .flatMap(group ->
                        Stream.ofNullable(group.queues().get(name)).map(queue -> question.apply(group, queue)));
    }

    private ShardQuestion ofGroup(GroupRecord group) {
        return new ShardQuestion(
                group,
                () -> surveys.all(group)
                        .map(found -> List.of(deleted(
                                group.name(),
                                found.queues().stream()
                                        .mapToLong(QueueSurvey.Surveyed::messages)
                                        .sum()))));
    }

    ShardQuestion ofQueue(GroupRecord group, long queueId, String subject) {
        return new ShardQuestion(
                group,
                () -> surveys.one(group, queueId)
                        .map(found -> found.queues().stream()
                                .map(row -> deleted(subject, row.messages()))
                                .toList()));
    }

    ShardQuestion ofPresence(GroupRecord group, long presenceId) {
        return new ShardQuestion(
                group,
                () -> surveys.messagesOfPresence(group, presenceId)
                        .map(count -> List.of(deleted("presence " + group.name() + "/" + presenceId, count))));
    }

    ShardQuestion ofPurge(GroupRecord group, long queueId) {
        return new ShardQuestion(
                group,
                () -> surveys.one(group, queueId)
                        .map(found -> found.queues().stream()
                                .map(row -> purged(group.name() + "/" + row.name(), row.purgeable()))
                                .toList()));
    }

    private static Consequence purged(String subject, long messages) {
        return Consequence.loss(subject + ": the purge drops " + text(messages), messages);
    }

    private ShardQuestion ofSubscription(GroupRecord group, QueueRecord queue, ControlCommand.DropSubscription drop) {
        return ofSubscription(
                group,
                queue,
                drop.subscription(),
                (subject, found) -> drop.delete()
                        ? deleted(subject, found.lag() + found.unacked())
                        : purged(subject, found.lag()).undoneBy(seekBack(drop.tenant(), group, queue, found)));
    }

    ShardQuestion ofSeek(String tenant, GroupRecord group, QueueRecord queue, String name, StartPosition to) {
        return ofSubscription(group, queue, name, (subject, found) -> {
            long skipped = mostSkipped(found, to);
            return Consequence.loss(
                            subject + ": skips " + (skipped == 0 ? "no message" : "up to " + text(skipped)), skipped)
                    .undoneBy(seekBack(tenant, group, queue, found));
        });
    }

    /** Unacked messages lie before the subscription's offset, and only the shard knows which offset a time has. */
    private static long mostSkipped(SubscriptionStats found, StartPosition to) {
        return switch (to.kind()) {
            case EARLIEST -> 0;
            case OFFSET -> Math.max(0, Math.min(found.lag(), to.value() - found.offset())) + found.unacked();
            case DEFAULT, LATEST, LAST, TIME -> found.lag() + found.unacked();
        };
    }

    private static String seekBack(String tenant, GroupRecord group, QueueRecord queue, SubscriptionStats found) {
        return queue.form() != GroupForm.STREAM
                ? ""
                : "sluice queue seek " + tenant + " " + group.name() + "/" + queue.name() + " --subscription "
                        + found.name() + " --to " + found.offset();
    }

    private ShardQuestion ofSubscription(
            GroupRecord group,
            QueueRecord queue,
            String name,
            BiFunction<String, SubscriptionStats, Consequence> loss) {
        String subject = group.name() + "/" + queue.name() + ", subscription '" + name + "'";
        // No name lies between this text and the wanted one, since every character of a name is less than '~'.
        String before = name.substring(0, name.length() - 1) + (char) (name.charAt(name.length() - 1) - 1) + '~';
        return new ShardQuestion(
                group,
                () -> Surveys.inTime(surveys.shards().subscriptions(group.shard(), group.id(), queue.id(), before, 1))
                        .map(found -> found.stream()
                                .filter(each -> each.name().equals(name))
                                .map(each -> loss.apply(subject, each))
                                .toList()));
    }
}
