package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.exchange.RoutingRules;
import io.sluice.queuegroups.machine.queue.ExpiryHolds;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.store.ExpiryPause;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes across which a queue's messages, subscriptions and bindings must be preserved: soft deletion,
 * undeletion, and a definition that has the name of a temporary queue. Every DEFINE_QUEUE passes through
 * {@link #define(CommandReader)}.
 */
record QueueCarryOver(
        GroupContext context,
        Queues queues,
        Consumers consumers,
        TemporaryQueues temporaryQueues,
        PendingReleases releases) {

    /**
     * The idle time of a temporary queue that was renamed to free its name. It equals the retention of soft-deleted
     * queues. {@link RoleAssignment} recognizes such a queue of an earlier format by this value.
     */
    static final long RENAMED_IDLE_MS = 7 * 86_400_000L;

    /**
     * Soft-deletes a defined queue, which frees its name. Its bindings are removed, and recorded for an undeletion.
     * Nothing changes for a missing or temporary queue, or if the deletion is older than the queue's definition.
     */
    void softDeleteQueue(long queueId, long controlIndex) {
        Queue queue = queues.findEvenIfDeleted(queueId);
        if (queue == null
                || LocalQueueIds.isLocal(queueId)
                || queue.definition().controlIndex() > controlIndex) {
            return;
        }
        if (!queues.softDeleted().isFrozen(queueId)) {
            stop(queue, "queue " + queue.definition().name() + " was deleted");
        }
        queues.softDeleted().add(queueId, controlIndex, queues.exchanges().changesThatBind(queueId));
        queues.exchanges().unbindQueue(queueId);
        queues.indexByName(queue, null);
    }

    void softDeleteGroup(String why) {
        active().forEach(queue -> stop(queue, why));
        queues.softDeleted().setWholeGroup(true);
    }

    void undeleteGroup() {
        queues.softDeleted().setWholeGroup(false);
        active().forEach(this::resumeExpiry);
    }

    /** Returns the queues that are not soft-deleted by themselves, whether or not their group is. */
    private List<Queue> active() {
        return queues.all().stream()
                .filter(queue -> !queues.softDeleted().has(queue.definition().queueId()))
                .toList();
    }

    /**
     * Takes a queue out of service for a soft deletion: pauses its expiry, closes its clients, and discards its
     * deduplication ids.
     */
    private void stop(Queue queue, String why) {
        new ExpiryHolds(context, queues).setPaused(queue, ExpiryPause.Reason.DELETED, true);
        temporaryQueues.consumersLost(queue.definition().queueId(), 0);
        closeClients(queue, ErrorCode.NOT_FOUND, why);
        queues.deduplication().clearIds(queue.definition().queueId());
        queue.dispatch();
        queues.scheduler().touch(queue);
    }

    private void resumeExpiry(Queue queue) {
        new ExpiryHolds(context, queues).setPaused(queue, ExpiryPause.Reason.DELETED, false);
        queues.scheduler().touch(queue);
    }

    /** Closes all consumers and pull receives. Their unacked messages are requeued, and do not count as failed. */
    private void closeClients(Queue queue, ErrorCode code, String why) {
        queue.subscriptions().forEach(subscription -> closeClients(queue, subscription, code, why));
    }

    private void closeClients(Queue queue, Subscription subscription, ErrorCode code, String why) {
        subscription.subscribers().forEach(each -> subscription.announceClosed(each, code, why));
        Pulls pulls = subscription.pulls();
        if (pulls != null) {
            pulls.close(code, why);
            pulls.requeueAll();
        }
        consumers.detachOrRemove(queue, subscription, client -> true, 0);
        subscription.consumers().finishDepartures();
    }

    /**
     * Soft-deletes, undeletes or erases a subscription. This never refuses, because the control shard has already
     * decided, but it ignores an outdated soft deletion or undeletion. If the queue no longer exists, its soft-deleted
     * subscriptions were released with it.
     */
    void applySoftDelete(SoftDeleteSubscriptionCommand command) {
        Queue queue = queues.findEvenIfDeleted(command.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        if (queue == null || topic == null) {
            return;
        }
        String name = command.durable().name();
        if (command.step() == SoftDeleteSubscriptionCommand.Step.ERASE) {
            queues.softDeleted().addErasedBytes(topic.softDeleted().erase(command.deletionId(), releases));
        } else if (!topic.softDeleted().advanceControlIndex(command.controlIndex())) {
            return;
        } else if (command.step() == SoftDeleteSubscriptionCommand.Step.UNDELETE) {
            topic.softDeleted().undelete(command.deletionId(), command.durable());
            ExpirySettings.applyTo(context, queues, queue);
        } else if (topic.softDeleted().existsWithIdBelow(name, command.belowId())) {
            String why = "subscription " + name + " was deleted";
            topic.softDeleted()
                    .softDelete(
                            command.deletionId(), name, each -> closeClients(queue, each, ErrorCode.NOT_FOUND, why));
            topic.delete(name, consumers::unregisterAll);
        }
        queues.softDeleted().recountSubscriptions(queue);
        queues.scheduler().touch(queue);
    }

    /**
     * Applies a DEFINE_QUEUE, unless the queue was soft-deleted after that definition. The definition may undelete its
     * queue, and then start a {@link QueueMerge}. It closes the consumers whose selectors it does not allow.
     *
     * <p>A temporary queue of the same name is taken over if the command has the flag LOSSLESS and {@link #takesOver}
     * holds. Otherwise it is renamed if it has messages (see {@link #renameConflictingQueue}), and deleted if it has
     * none. Before {@link FormatFeature#GUARDED_CHANGES}, it is deleted with its messages.
     * {@link DefaultDeadLetters#onDefined} has a further case.
     */
    void define(CommandReader command) {
        DefineQueueCommand define = DefineQueueCommand.read(command.payload());
        QueueDefinition definition = QueueDefinition.of(define);
        long queueId = definition.queueId();
        if (queues.softDeleted().has(queueId)
                && definition.controlIndex() <= queues.softDeleted().controlIndex(queueId)) {
            return;
        }
        Queue undeleted = queues.softDeleted().has(queueId) ? queues.findEvenIfDeleted(queueId) : null;
        Queue successor = undeleted == null
                ? null
                : queues.findByName(undeleted.definition().name());
        List<RoutingChange> routing = undeleted != null ? undelete(definition) : List.of();
        Queue temporary = queues.findByName(definition.name());
        if (temporary != null && command.isLossless() && takesOver(definition, temporary.definition())) {
            takeOver(temporary, queueId);
        }
        definition = definition.withRole(new RoleAssignment(context, queues, temporaryQueues).of(define));
        consumers.closeSelective(definition);
        define(definition.withMayOmitKeys(command.isLossless() && definition.isStream()), define.inherited());
        new DefaultDeadLetters(context, queues, temporaryQueues, releases).onDefined(queueId);
        if (context.shard().has(FormatFeature.GUARDED_CHANGES)) {
            renameConflictingQueue(queueId);
        }
        temporaryQueues.onDefined(queueId);
        routing.forEach(change -> restoreRouting(change, define.name()));
        QueueMerge merge = new QueueMerge(context, queues);
        if (undeleted != null && successor != null && merge.isMergePair(undeleted, successor)) {
            merge.begin(undeleted, successor);
        }
    }

    /**
     * Creates or changes the queue.
     *
     * @param inherited the policy that a partition other than 0 inherits; null leaves the queue's policy unchanged
     */
    private void define(QueueDefinition definition, DefineQueueCommand.@Nullable Inherited inherited) {
        long queueId = definition.queueId();
        boolean isNew = queues.isIdUnused(queueId);
        Queue existing = queues.find(queueId);
        boolean isCurrent =
                existing == null ? isNew : existing.definition().controlIndex() <= definition.controlIndex();
        // After an import or an undeletion, the shard may already have the same definition under a later index.
        QueueDefinition effective =
                existing == null || isCurrent ? definition : queues.policies().withoutPolicy(existing.definition());
        boolean inherits = isCurrent || existing != null && effective.options().equals(definition.options());
        if (inherited != null && inherits) {
            queues.policies().assign(queueId, inherited);
        }
        queues.define(inherited != null && inherits ? effective : definition, consumers::unregisterAll, releases);
        boolean keepsForSubscriptions = definition.form() == GroupForm.TOPIC || definition.keepsUnacked();
        if (inherited != null && inherited.added() && isNew && keepsForSubscriptions) {
            NamedSubscriptions topic =
                    Objects.requireNonNull(queues.find(queueId)).namedSubscriptions();
            Objects.requireNonNull(topic).topicSubscriptions().declare(DurablePage.GROWTH, "");
        }
    }

    /** Undeletes the queue, and returns the routing changes that restore its bindings. */
    private List<RoutingChange> undelete(QueueDefinition definition) {
        List<RoutingChange> routing = queues.softDeleted().remove(definition.queueId());
        Queue queue = Objects.requireNonNull(queues.find(definition.queueId()));
        queues.indexByName(queue, definition.name());
        resumeExpiry(queue);
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named != null) {
            named.topicSubscriptions().restartExpiries();
        }
        ExpirySettings.applyTo(context, queues, queue);
        return routing;
    }

    /**
     * Restores one binding or exchange of an undeleted queue. If a binding's exchange was deleted in the meantime, the
     * binding is refused, since it would have been deleted with that exchange.
     */
    private void restoreRouting(RoutingChange change, String queue) {
        RoutingRules rules = new RoutingRules(
                queues.exchanges(), context.ledger(), TenantCounts.NONE, /* overLimit= */ false, /* byClient= */ false);
        if (change instanceof RoutingChange.Bind bind) {
            BindingSpec old = bind.binding();
            String destination = MappedNames.queue(old.destination()).equals(queue) ? old.destination() : queue;
            rules.apply(new RoutingChange.Bind(
                    new BindingSpec(old.source(), destination, /* toExchange= */ false, old.key(), old.arguments())));
        } else if (change instanceof RoutingChange.DeclareExchange declare && rules.apply(declare) == null) {
            queues.delays().onExchangeDeclared(declare.exchange().name(), releases);
        }
    }

    /**
     * Whether a new queue with this definition can continue the other queue, which must be temporary, with its
     * messages.
     */
    private boolean takesOver(QueueDefinition defined, QueueDefinition temporary) {
        return temporaryQueues.specOf(temporary.queueId()) != null
                && queues.isIdUnused(defined.queueId())
                && defined.role().kind() != QueueRole.Kind.DEAD_LETTERS
                && QueueSurvey.canTakeOver(temporary.options(), defined.options());
    }

    /**
     * Gives the temporary queue the id of the definition, and copies its bindings. Clients address a queue by id, so
     * its consumers and pull receives are closed, and must subscribe again.
     */
    private void takeOver(Queue temporary, long queueId) {
        long temporaryId = temporary.definition().queueId();
        closeClients(
                temporary,
                ErrorCode.UNAVAILABLE,
                "queue " + temporary.definition().name() + " has a definition now; subscribe again");
        queues.exchanges().copyBindings(temporaryId, queueId);
        changeId(temporary, queueId);
    }

    private void changeId(Queue temporary, long queueId) {
        long temporaryId = temporary.definition().queueId();
        queues.outboxes().moveParked(temporaryId, queueId);
        queues.removeTemporary(temporaryId);
        temporary.redefine(temporary.definition().withId(queueId));
        queues.add(temporary);
    }

    /**
     * Renames a temporary queue whose name a definition has taken. The renamed queue has no bindings and no owner, and
     * is deleted with its messages once it has been unused for {@link #RENAMED_IDLE_MS}.
     *
     * <p>The admin API checks for such a queue beforehand, but a client can declare one just after that check. A queue
     * without stored or parked messages is left for {@link TemporaryQueues#onDefined} to delete.
     */
    private void renameConflictingQueue(long definedId) {
        Queue defined = queues.find(definedId);
        String name = defined == null ? "" : defined.definition().name();
        long temporaryId = LocalQueueIds.of(context.groupId(), name);
        Queue temporary = temporaryQueues.specOf(temporaryId) == null ? null : queues.find(temporaryId);
        if (temporary == null
                || temporary.storedMessages() == 0 && !queues.outboxes().hasParked(temporaryId)) {
            return;
        }
        String newName = freeName(name);
        QueueOptions options = queues.policies()
                .withoutPolicy(temporary.definition())
                .options()
                .with(QueueOption.ALIAS, "");
        QueueDefinition definition = new QueueDefinition(
                /* controlIndex= */ 0,
                LocalQueueIds.of(context.groupId(), newName),
                /* deadLetterQueueId= */ 0,
                newName,
                options);
        if (context.shard().has(FormatFeature.QUEUE_ROLES)) {
            definition = definition.withRole(
                    QueueRole.replaced(temporary.definition().clientName()));
        }
        closeClients(temporary, ErrorCode.NOT_FOUND, "queue " + name + " was replaced; its messages are in " + newName);
        changeId(temporary, definition.queueId());
        queues.indexByName(temporary, newName);
        queues.define(definition, none -> {}, releases);
        temporaryQueues.add(
                definition,
                new LocalQueueSpec(/* exclusive= */ false, /* autoDelete= */ false, RENAMED_IDLE_MS, options, ""),
                0);
    }

    private String freeName(String name) {
        String free = QueueSurvey.replacedName(name);
        for (int number = 2; queues.findByName(free) != null; number++) {
            free = QueueSurvey.replacedName(name + "." + number);
        }
        return free;
    }
}
