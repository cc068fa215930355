package io.sluice.gateway.session.producer;

import io.sluice.config.ShardNumbers;
import io.sluice.gateway.session.lookup.QueueLookup;
import io.sluice.gateway.session.scope.Receipts;
import io.sluice.gateway.session.scope.SessionHeap;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.Routes;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.trace.ProducerTrace;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.Routing;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Publish;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.PublishCommand.Section;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.api.TenantView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue group to which a producer publishes. For its {@link PublishWriter}, it validates the sections of a publish,
 * and translates queue names to ids and receipts to acks. A <em>section</em> is consecutive messages for one queue or
 * exchange.
 *
 * <p>A successful lookup of a queue name is cached, within limits, while the directory returns the same view of the
 * tenant.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class PublishTarget {
    /** The cache needs a limit, since clients choose the names of temporary queues. */
    private static final int MAX_CACHED = 1024;

    private static final String EARLY_CONFIRM_LABEL = "sluice.earlyConfirm";

    private final Directory directory;
    private final Principal principal;
    private final Supplier<MessageValidator> validator;
    private final Receipts receipts;
    private final ProducerTrace trace;
    private final Routes routes;
    private final Route route;
    private final Map<String, Queue> queues = new HashMap<>();
    private final HeapCharge cacheHeap;
    private final Runnable chargeOperation;
    /** The view of the tenant for which the cache is valid; null before the first lookup, and for a deleted tenant. */
    private @Nullable TenantView cachedView;

    /**
     * @param route the route to the producer's group
     * @param cacheHeap the heap charge of the cache
     */
    PublishTarget(SessionScope scope, Route route, ProducerTrace trace, HeapCharge cacheHeap) {
        this.cacheHeap = cacheHeap;
        this.chargeOperation = () -> scope.flow.operations.charge(1);
        this.trace = trace;
        this.directory = scope.loop.directory();
        this.principal = scope.principal;
        this.validator = scope.loop::validator;
        this.receipts = new Receipts(scope.loop.node().keys(), principal.tenantId());
        this.routes = scope.shards.routes();
        this.route = route;
    }

    /**
     * The result of looking up a queue name.
     *
     * @param needsKeys whether it is a state queue, whose messages need a message key
     * @param refusal why the client may not publish to the queue, or null
     */
    private record Queue(
            long groupId,
            long id,
            boolean needsKeys,
            @Nullable Refusal refusal) {}

    /**
     * The result of checking a publish.
     *
     * @param refusal why the publish is refused, or null. With a refusal, the other components are meaningless
     * @param groupIds the queue group of each section; empty for a publish to queues that is no transaction
     * @param acks one for each receipt of the publish
     * @param largestBytes the size of the largest message
     */
    record Checked(
            @Nullable Refusal refusal, List<Section> sections, List<Long> groupIds, List<Ack> acks, int largestBytes) {
        private static Checked refused(Refusal refusal) {
            return new Checked(refusal, List.of(), List.of(), List.of(), 0);
        }
    }

    /**
     * Checks the messages, the permissions and the receipts of a publish, but no rate or quota. Records the ack of each
     * receipt in the trace, so a publish with receipts must be checked only once.
     */
    Checked check(Batch publish) {
        return publish.isRouted() ? checkRouted(publish) : checkQueues(publish);
    }

    private Checked checkRouted(Batch publish) {
        if ((Features.inVersion(directory.version()) & Features.EXCHANGES) == 0) {
            return Checked.refused(
                    Refusal.of(ErrorCode.FORBIDDEN, "not all nodes allow exchanges yet: " + FormatVersion.REMEDY));
        }
        List<Section> sections = new ArrayList<>(publish.sections().size());
        int position = publish.messages().position();
        int largest = 0;
        for (Publish.Section section : publish.sections()) {
            Routing routing = section.routing();
            if (routing == null || publish.mandatory() || publish.atomic() != publish.isTransaction()) {
                return Checked.refused(Refusal.of(
                        ErrorCode.BAD_FRAME,
                        "a PUBLISH to exchanges names no queue, is mandatory by its sections,"
                                + " and atomic only as a transaction"));
            }
            MessageValidator.Checked checked =
                    validator.get().check(publish.messages(), position, section.bytes(), section.count());
            String problem = checked.ok() ? routing.problem() : checked.problem();
            if (problem != null) {
                return Checked.refused(Refusal.of(ErrorCode.BAD_FRAME, "PUBLISH to an exchange: " + problem));
            }
            String denied = Partitions.isSibling(route.group) && !ExchangeSpec.isDefault(routing.exchange())
                    ? "a partition has no exchanges: publish in queue group " + Partitions.home(route.group)
                    : RoutingAccess.denied(
                            principal, route.group, routing, publish.messages(), position, section.count());
            if (denied != null) {
                return Checked.refused(Refusal.of(ErrorCode.FORBIDDEN, denied));
            }
            largest = Math.max(largest, checked.largestBytes());
            sections.add(new Section(0, section.count(), section.bytes(), checked.flags(), routing));
            position += section.bytes();
        }
        List<Ack> acks = new ArrayList<>(0);
        return new Checked(
                receiptsToAcks(publish, acks),
                sections,
                Collections.nCopies(sections.size(), route.groupId),
                acks,
                largest);
    }

    private Checked checkQueues(Batch publish) {
        if (publish.mandatory() && !FormatFeature.MANDATORY_PUBLISH.isIn(directory.version())) {
            return Checked.refused(
                    Refusal.of(ErrorCode.FORBIDDEN, "not all nodes allow mandatory yet: " + FormatVersion.REMEDY));
        }
        List<Section> sections = new ArrayList<>(publish.sections().size());
        int position = publish.messages().position();
        int largest = 0;
        List<Long> groupIds = publish.isTransaction() ? new ArrayList<>() : List.of();
        for (Publish.Section section : publish.sections()) {
            QueueAddress address = publish.isTransaction() ? QueueAddress.parse(section.queue()) : null;
            Queue queue = address == null
                    ? queue(section.queue())
                    : resolve(directory.tenant(principal.tenantId()), address.group(), address.queue());
            if (queue.refusal != null) {
                return Checked.refused(queue.refusal);
            }
            MessageValidator.Checked checked = validator
                    .get()
                    .check(publish.messages(), position, section.bytes(), section.count(), publish.mayDefer());
            if (!checked.ok()) {
                String problem = "PUBLISH to " + section.queue() + ": " + checked.problem();
                return Checked.refused(Refusal.of(ErrorCode.BAD_FRAME, problem));
            }
            Refusal undeferrable = checkDeferrals(checked.flags(), publish, position, section.count());
            if (undeferrable != null) {
                return Checked.refused(undeferrable);
            }
            // Another shard could only drop a message without a key, and would do so after the confirm.
            if (publish.isTransaction()
                    && queue.needsKeys
                    && !haveKeys(publish.messages(), position, section.count())) {
                return Checked.refused(Refusal.of(
                        ErrorCode.FORBIDDEN,
                        "queue " + section.queue() + " is a state queue, so each message needs a message key"));
            }
            largest = Math.max(largest, checked.largestBytes());
            sections.add(
                    new Section(queue.id, section.count(), section.bytes(), checked.flags(), null, section.presence()));
            position += section.bytes();
            if (publish.isTransaction()) {
                groupIds.add(queue.groupId);
            }
        }
        List<Ack> acks = publish.receipts().isEmpty() ? List.of() : new ArrayList<>();
        return new Checked(receiptsToAcks(publish, acks), sections, groupIds, acks, largest);
    }

    /** @param flags those of all the validated messages together */
    private @Nullable Refusal checkDeferrals(int flags, Batch publish, int position, int count) {
        ByteBuffer messages = publish.messages();
        if ((flags & MessageFormat.HAS_DEFERRAL) != 0 && !FormatFeature.DEFERRED_MESSAGES.isIn(directory.version())) {
            return Refusal.deferralsTooNew();
        } else if ((flags & MessageFormat.HAS_SCHEDULE) == 0) {
            return null;
        } else if (!FormatFeature.SCHEDULES.isIn(directory.version())) {
            return Refusal.schedulesTooNew();
        }
        for (int i = 0, at = position; i < count; i++, at += MessageFormat.sizeBytes(messages, at)) {
            ScheduleSection section = ScheduleSection.of(messages, at);
            Repetition repetition = section == null ? null : section.repetition();
            String problem = repetition == null || !repetition.isCron() ? null : cronProblem(repetition, publish);
            if (problem != null) {
                return Refusal.of(ErrorCode.BAD_FRAME, problem);
            }
        }
        return null;
    }

    /** Parsing takes the event loop as long as a request does, so it costs an operation, and a publish has one. */
    private @Nullable String cronProblem(Repetition repetition, Batch publish) {
        if (publish.count() > 1) {
            return "a message with a cron expression needs a PUBLISH of its own";
        }
        chargeOperation.run();
        return Recurrence.problem(repetition);
    }

    /** Returns whether a publish that passed {@link #check} only deletes keys of the group's state queues. */
    boolean onlyDeletes(Batch publish) {
        return MessageFormat.areBareKeys(publish.messages())
                && publish.sections().stream().allMatch(section -> queue(section.queue()).needsKeys);
    }

    /**
     * Returns whether a publish that passed {@link #check} names queues with partitions, all of which have the label
     * for early confirms. Returns false for a publish to exchanges, and before {@link FormatFeature#EARLY_CONFIRMS}.
     */
    boolean confirmsEarly(Batch publish) {
        GroupView group = cachedView == null || publish.isRouted() ? null : cachedView.group(route.group);
        if (group == null) {
            return false;
        }
        boolean anyPartitioned = false;
        for (Publish.Section section : publish.sections()) {
            QueueView queue = group.queues().get(section.queue());
            if (queue != null && queue.partitions() > 1) {
                if (!Boolean.parseBoolean(queue.labels().get(EARLY_CONFIRM_LABEL))) {
                    return false;
                }
                anyPartitioned = true;
            }
        }
        return anyPartitioned && FormatFeature.EARLY_CONFIRMS.isIn(directory.version());
    }

    /** Returns whether a batch that passed {@link #check} only deletes keys of a compacted stream. */
    boolean onlyTombstones(Batch batch) {
        ByteBuffer messages = batch.messages();
        for (int at = messages.position(); at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            if (!KafkaOrigin.isTombstone(messages, at)) {
                return false;
            }
        }
        GroupView group = cachedView == null ? null : cachedView.group(route.group);
        QueueView stream = group == null
                ? null
                : group.queues().get(batch.sections().get(0).queue());
        return stream != null && stream.options().get(QueueOption.COMPACT);
    }

    private static boolean haveKeys(ByteBuffer messages, int position, int count) {
        int at = position;
        for (int i = 0; i < count; i++) {
            if (MessageFormat.key(messages, at).isEmpty()) {
                return false;
            }
            at += MessageFormat.sizeBytes(messages, at);
        }
        return true;
    }

    /** Adds an ack to the list for each receipt of the publish. Returns the refusal, or null. */
    private @Nullable Refusal receiptsToAcks(Batch publish, List<Ack> acks) {
        for (byte[] receipt : publish.receipts()) {
            Receipts.Delivery delivery = receipts.open(receipt);
            Route from = delivery == null ? null : routes.find(principal.tenantId(), delivery.groupId());
            if (delivery == null) {
                String invalid = "receipt " + (1 + acks.size()) + " is none of this tenant";
                return Refusal.of(ErrorCode.BAD_FRAME, invalid);
            }
            String queue = from == null ? null : routes.queueName(from, delivery.queueId());
            if (from == null || queue == null) {
                return Refusal.of(ErrorCode.CONFLICT, "the queue of a message to ack was deleted");
            }
            if (!Receipts.maySettle(principal.permissions(), from.group, queue)) {
                String denied = "key " + principal.keyName() + " may not consume " + from.group + "/" + queue
                        + ", so it cannot ack receipt " + (1 + acks.size());
                return Refusal.of(ErrorCode.FORBIDDEN, denied);
            }
            if (TransactionTarget.areSeparate(from, route)) {
                return TransactionTarget.separateRefusal(from, route);
            }
            trace.acking(publish.firstSequence(), delivery.note(), from.group, queue);
            acks.add(new Ack(
                    delivery.groupId(),
                    delivery.queueId(),
                    delivery.subscriptionId(),
                    delivery.tag(),
                    delivery.position()));
        }
        return null;
    }

    // The directory replaces the tenant's view at each change, so the same object means that nothing has changed.
    @SuppressWarnings("ReferenceEquality")
    private Queue queue(String name) {
        TenantView view = directory.tenant(principal.tenantId());
        if (view != cachedView || queues.size() >= MAX_CACHED) {
            queues.clear();
            cacheHeap.set(0);
            cachedView = view;
        }
        Queue queue = queues.get(name);
        if (queue == null) {
            queue = resolve(view, route.group, name);
            int bytes = SessionHeap.NAME_BYTES + TextHeap.bytes(name);
            if (queue.refusal == null && cacheHeap.hasRoomFor(bytes)) {
                cacheHeap.add(bytes);
                queues.put(name, queue);
            }
        }
        return queue;
    }

    /**
     * Looks up a queue without the cache. A name without a definition is accepted as a temporary queue, which only its
     * shard can check. In another group than the producer's, that is true only for a generated name.
     *
     * @param view null if the tenant is deleted
     */
    private Queue resolve(@Nullable TenantView view, String group, String name) {
        if (!Names.isValidQueue(name)) {
            // Refusals are logged, so this one must not quote a name of unlimited length.
            return refused(ErrorCode.NOT_FOUND, String.valueOf(Names.queueProblem(name)));
        }
        if (!principal.permissions().mayPublish(group, name)) {
            return refused(
                    ErrorCode.FORBIDDEN, "key " + principal.keyName() + " may not publish to " + group + "/" + name);
        }
        GroupView now = view == null ? null : view.group(group);
        boolean own = Partitions.stored(group).equals(route.group);
        if (now == null || own && now.groupId() != route.groupId) {
            return refused(ErrorCode.NOT_FOUND, "queue group " + group + (own ? " was deleted" : " does not exist"));
        }
        if (!own && ShardNumbers.isMemoryShard(route.shard()) && !ShardNumbers.isMemoryShard(now.shard())) {
            return refused(
                    ErrorCode.FORBIDDEN,
                    "queue group " + route.group + " is in memory, so its transactions could lose their results for "
                            + group + ": keep both on disk, or both in memory");
        }
        QueueView queue = now.queues().get(name);
        // An unknown name is taken for a temporary queue. In another group, it must be a generated name: another shard
        // drops messages for a missing queue after the confirm, so a mistyped name must not get there.
        if (queue == null
                && QueueLookup.allowsTemporaryQueues(directory)
                && (own || name.startsWith(MappedNames.GENERATED_PREFIX))) {
            return new Queue(now.groupId(), LocalQueueIds.of(now.groupId(), name), false, null);
        }
        return queue == null
                ? refused(
                        ErrorCode.NOT_FOUND,
                        "queue group " + group + " has no queue " + name + QueueRef.partitionRemedy(group))
                : new Queue(
                        now.groupId(), queue.queueId(), queue.options().get(QueueOption.FORM) == GroupForm.STATE, null);
    }

    private static Queue refused(ErrorCode code, String message) {
        return new Queue(/* groupId= */ 0, /* id= */ 0, /* needsKeys= */ false, Refusal.of(code, message));
    }
}
