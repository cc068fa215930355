package io.sluice.gateway.spi.session;

import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes streams with {@code keepUnacked} retain messages for one consumer group as soon as it needs more of them (ADR
 * 0300). That is so after it subscribes, and after an offset that is new or lower. The response to such a request waits
 * until the partitions have the new floor. All other commits cost nothing here, since the periodic upkeep raises
 * floors.
 *
 * <p><em>Invariants:</em> at most one call to the partitions is open. <em>Confined to:</em> the group's event loop.
 */
public final class GroupRetention {
    /** A response waits no longer for partitions whose shard is unavailable. Clients wait at least twice as long. */
    private static final int MAX_WAIT_MS = 2_000;

    private final GroupSessionState store;
    private final Directory directory;
    private final QueueAdmin admin;

    /** The streams for the next call, whose end completes {@link #next}. */
    private final Set<String> waiting = new HashSet<>(0);

    private Promise<Void> next = Promise.promise();
    private boolean calling;

    public GroupRetention(GroupSessionState store, Directory directory, QueueAdmin admin) {
        this.store = store;
        this.directory = directory;
        this.admin = admin;
    }

    /** Returns whether the queue is a stream with {@code keepUnacked} for which the group has no subscription yet. */
    public boolean lacksSubscription(String queue) {
        QueueView stream = keepingStream(queues(), queue);
        return stream != null && !store.stored().subscribes(queue, stream.lastingId());
    }

    /**
     * Records that the members read these queues, so that partitions without a committed offset are retained too. It
     * also removes the subscriptions to deleted streams. Never fails, so that a full consumer group can still read.
     */
    public Future<Void> subscribe(Collection<String> names) {
        Map<String, QueueView> queues = queues();
        StoredConsumerGroup stored = store.stored();
        Map<String, String> change = new HashMap<>();
        Set<String> added = new HashSet<>();
        for (String name : names) {
            QueueView stream = keepingStream(queues, name);
            if (stream != null && !stored.subscribes(name, stream.lastingId())) {
                change.putAll(StoredConsumerGroup.subscribing(name, stream.lastingId()));
                added.add(name);
            }
        }
        if (added.isEmpty()) {
            return Future.succeededFuture();
        }
        stored.subscriptions().keySet().stream()
                .filter(name -> !queues.containsKey(name))
                .forEach(name -> change.putAll(stored.unsubscribing(name)));
        return store.write(change).compose(written -> retain(added)).otherwiseEmpty();
    }

    /** Runs a write that commits or stages the offsets, and completes with its result once they are retained. */
    public <T> Future<T> commit(Collection<CommittedOffset> offsets, Supplier<Future<T>> write) {
        Map<String, QueueView> queues = queues();
        Set<String> lowered = new HashSet<>(0);
        for (CommittedOffset offset : offsets) {
            if (keepingStream(queues, offset.queue()) != null && needsMore(offset)) {
                lowered.add(offset.queue());
            }
        }
        return lowered.isEmpty()
                ? write.get()
                : write.get().compose(result -> retain(lowered).map(result));
    }

    private boolean needsMore(CommittedOffset offset) {
        StoredConsumerGroup stored = store.stored();
        String value = stored.entries().get(offset.name());
        CommittedOffset old = value == null ? null : CommittedOffset.of(offset.name(), value);
        return old == null || old.topicId() != offset.topicId() || old.offset() < 0
                ? !stored.subscribes(offset.queue(), offset.topicId())
                : offset.offset() < old.offset();
    }

    private Map<String, QueueView> queues() {
        return FormatFeature.GROUP_FLOORS.isIn(directory.version())
                ? directory.queuesOf(store.key.tenantId(), store.key.home())
                : Map.of();
    }

    private static @Nullable QueueView keepingStream(Map<String, QueueView> queues, String name) {
        QueueView queue = queues.get(name);
        return queue != null && queue.options().get(QueueOption.KEEP_UNACKED) ? queue : null;
    }

    private Future<Void> retain(Set<String> streams) {
        Promise<Void> retained = Promise.promise();
        waiting.addAll(streams);
        Runnable giveUp = () -> {
            if (retained.tryComplete()) {
                store.reportOfGroup("needs messages that keepUnacked does not protect yet, because a shard did not"
                        + " respond. Once it does, check that the group's offsets are not below the first offsets");
            }
        };
        next.future().onComplete(placed -> retained.tryComplete(), cause -> giveUp.run());
        store.services.timers().after(MAX_WAIT_MS, giveUp);
        callIfIdle();
        return retained.future();
    }

    private void callIfIdle() {
        if (calling || waiting.isEmpty()) {
            return;
        }
        Set<String> streams = Set.copyOf(waiting);
        Promise<Void> done = next;
        waiting.clear();
        next = Promise.promise();
        calling = true;
        TenantView tenant = directory.tenant(store.key.tenantId());
        GroupView home = tenant == null ? null : tenant.groups().get(store.key.home());
        Future<Void> call =
                home == null ? Future.succeededFuture() : admin.retainFor(home.groupId(), store.key.groupId(), streams);
        call.onComplete(ended -> store.services.execute(() -> {
            calling = false;
            done.handle(ended);
            callIfIdle();
        }));
    }
}
