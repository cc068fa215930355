package io.sluice.tenantmanager.control.tenants;

import io.sluice.queuegroups.api.DurablePage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A soft-deleted queue, group or subscription. Its shards retain its data, and it can be undeleted, until its grace
 * period ends at {@code eraseMs}. Immutable.
 *
 * @param id the index of its deletion in the control log
 * @param queue empty for a group
 * @param parts one group record for each partition, as at the deletion. For a queue or subscription, each contains only
 *     that queue, and the group may have moved to another shard since
 * @param contents its size at the deletion; null if a shard did not respond
 * @param subscription null unless the item is a subscription; its queue is then live, or is soft-deleted too
 */
public record DeletedItem(
        long id,
        long tenantId,
        String queue,
        List<GroupRecord> parts,
        long deletedMs,
        String deletedBy,
        long eraseMs,
        @Nullable KeptContents contents,
        DurablePage.@Nullable Durable subscription) {
    public boolean isSubscription() {
        return subscription != null;
    }

    public boolean isGroup() {
        return queue.isEmpty();
    }

    public boolean mayHaveMessages() {
        return contents == null || contents.messages() > 0;
    }

    public GroupRecord home() {
        return parts.get(0);
    }

    /** Describes the item, for example as {@code group orders} or {@code queue orders/created}. */
    public String describe() {
        if (subscription != null) {
            return "subscription '" + subscription.name() + "' of queue " + home().name() + "/" + queue;
        }
        return isGroup() ? "group " + home().name() : "queue " + home().name() + "/" + queue;
    }

    /** Returns the item's queue in one of its parts. */
    public QueueRecord queueIn(GroupRecord part) {
        return Objects.requireNonNull(part.queues().get(queue));
    }

    public DeletedItem with(List<GroupRecord> others) {
        return new DeletedItem(id, tenantId, queue, others, deletedMs, deletedBy, eraseMs, contents, subscription);
    }

    /** Returns this subscription's item after its queue was undeleted under another name. */
    public DeletedItem inQueue(String name) {
        List<GroupRecord> renamed = parts.stream()
                .map(part -> part.withQueues(new TreeMap<>(Map.of(name, queueIn(part)))))
                .toList();
        return new DeletedItem(id, tenantId, name, renamed, deletedMs, deletedBy, eraseMs, contents, subscription);
    }
}
