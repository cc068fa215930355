package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Events;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.MoveStatus.Stage;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.ShardMachine;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the messages that left their queues without an ack, from the growth of the queues' counters between two
 * checks, and reports them to operators. It also reports quarantined groups, blocked queues and transactions that time
 * out.
 *
 * <p><em>Confined to:</em> the thread that uses the shard's machine.
 */
public final class DroppedMessages {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.queuegroups.shard.figures.DroppedMessages");
    private static final String MQTT_TOPICS = "mqtt/topics";
    private static final int MAX_NAME_CHARS = 300;
    private static final Pattern CONTROLS = Pattern.compile("\\p{Cc}");

    private final String shard;
    private final NodeStats stats;
    private final Events events;
    private final LongOpenHashSet quarantined = new LongOpenHashSet();
    private final Map<Long, Deleted> deleted = new TreeMap<>();

    /** Queues of one tenant that were deleted since the last look. */
    private record Deleted(String firstQueue, int queues, long messages) {
        Deleted and(Deleted next) {
            return new Deleted(firstQueue, queues + next.queues, messages + next.messages);
        }
    }

    public DroppedMessages(String shard, NodeStats stats, Events events) {
        this.shard = shard;
        this.stats = stats;
        this.events = events;
    }

    /** The look is over. */
    void end() {
        deleted.forEach((tenantId, all) -> LOG.info(
                "{}: tenant {}: {} deleted queues contained {} messages; the first was {}",
                shard,
                stats.nameOf(tenantId),
                all.queues(),
                all.messages(),
                all.firstQueue()));
        deleted.clear();
    }

    public void deleted(Effect.QueueDeleted queue) {
        stats.tenant(queue.tenantId()).dropped(DropReason.DELETED, queue.messages());
        deleted.merge(queue.tenantId(), new Deleted(queue.queue(), 1, queue.messages()), Deleted::and);
    }

    /** The queue is the subject, so that the subscriptions of a fleet make one event. */
    public void endedUnused(Effect.EndedUnused ended) {
        if (!ended.subscription().isEmpty()) {
            stats.tenant(ended.tenantId()).dropped(DropReason.DELETED, ended.messages());
        }
        tell(Kind.MESSAGES_DROPPED, ended.tenantId(), ended.queue(), why(ended), ended.messages());
    }

    static String why(Effect.EndedUnused ended) {
        if (!ended.clientId().isEmpty()) {
            return "The session of client " + printable(ended.clientId()) + " expired with its messages of "
                    + ended.queue() + ". To keep them, have the client ask for a longer session expiry, or have the"
                    + " operator raise groups.expiry.sessionMs if that is lower.";
        }
        String lost = " was no longer used, and ended with its messages. To keep them, ";
        if (ended.subscription().isEmpty()) {
            return "Queue " + ended.queue() + lost
                    + "declare it without auto-delete, and give it a longer expiry or none.";
        }
        return "Subscription " + ended.subscription() + " of " + ended.queue() + lost
                + "use a durable subscription with a longer expireAfterMs. One that sets none gets the operator's"
                + " groups.expiry.subscriptionMs.";
    }

    /** Shortens a name that a client has chosen, and removes its control characters. */
    private static String printable(String name) {
        return CONTROLS.matcher(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)))
                .replaceAll(" ");
    }

    /** Counts messages that were confirmed although their exchange had no queue for them. */
    void unrouted(ShardMachine machine, long tenantId, long groupId, long count) {
        String group = address(machine, groupId, 0);
        stats.tenant(tenantId).dropped(DropReason.UNROUTED, count);
        String exchange = machine.groups().unroutedExchange(groupId);
        String shown = exchange.isEmpty()
                ? "The default exchange"
                : "Exchange " + CONTROLS.matcher(exchange).replaceAll(" ");
        String text = shown + " of queue group " + group + " has no queue for some of its messages. Check the"
                + " bindings and the routing keys, or publish with mandatory.";
        tell(Kind.MESSAGES_DROPPED, tenantId, group, text, count);
    }

    public void timedOut(Effect.TransactionTimedOut transaction) {
        String shown = printable(transaction.name());
        String remedy = switch (transaction.limit()) {
            case NONE ->
                ". Check whether its producer hangs or has stopped, commit sooner, or raise transaction.timeout.ms.";
            case SILENCE ->
                ". Its producer was silent for " + TransactionStep.MAX_SILENT_TIMEOUTS + " timeouts while clients of"
                        + " its queue group waited for Sluice. Unless the producer hangs or has stopped, raise"
                        + " transaction.timeout.ms, or have the operator raise the tenant's rates.";
            case TOTAL ->
                " and " + TransactionStep.MAX_EXTENSION_MS / 60_000 + " minutes of waiting for Sluice."
                        + " Write fewer records in a transaction, or have the operator raise the tenant's rates.";
        };
        String text = "The transaction of transactional id " + shown + " was aborted after its timeout of "
                + transaction.timeoutMs() + " ms" + remedy;
        tell(Kind.TRANSACTION_TIMED_OUT, transaction.tenantId(), shown, text, /* count= */ 1);
    }

    /** @param before null for a queue that was not here @return its new dead letters */
    long count(
            ShardMachine machine,
            long groupId,
            long queueId,
            long tenantId,
            @Nullable QueueStats before,
            QueueStats now) {
        // What a queue brought along from another shard was counted there.
        boolean came = before == null && machine.moves().status(groupId, 0).stage() == Stage.ADOPTED;
        QueueCounters counted = before == null ? QueueCounters.NONE : before.counters();
        return came || now.counters().equals(counted)
                ? 0
                : count(machine, tenantId, groupId, queueId, now.counters().since(counted));
    }

    private long count(ShardMachine machine, long tenantId, long groupId, long queueId, QueueCounters since) {
        TenantShardStats tenant = stats.tenant(tenantId);
        String queue = Partitions.plain(address(machine, groupId, queueId));
        // The counters of a temporary queue restart if the queue is recreated between two checks.
        long deadLetters = machine.queues().onlyDelays(groupId, queueId) ? 0 : Math.max(0, since.deadLettered());
        tenant.deadLettered(deadLetters, Math.max(0, since.deadLettersRefused()));
        for (DropReason reason : DropReason.values()) {
            long dropped = since.dropped(reason);
            if (dropped > 0) {
                tenant.dropped(reason, dropped);
                String text =
                        reason == DropReason.UNROUTED && machine.queues().onlyDeadLettersLackRoutes(groupId, queueId)
                                ? "Messages that left " + queue + " for an exchange reached no queue. Check that its"
                                        + " dead-letter exchange exists, and routes their keys to another queue."
                                : why(reason, queue);
                tell(Kind.MESSAGES_DROPPED, tenantId, queue, text, dropped);
            }
        }
        if (since.deadLettersRefused() > 0) {
            String text = "The dead-letter queue of " + queue
                    + " accepts no more messages: failed messages stay in their queue and are"
                    + " retried. Consume or purge the dead-letter queue, or raise its limits.";
            tell(Kind.DEAD_LETTERS_REFUSED, tenantId, queue, text, since.deadLettersRefused());
        }
        return deadLetters;
    }

    /** As the tenant names it. */
    static String address(ShardMachine machine, long groupId, long queueId) {
        String withTenant = machine.queues().queueAddress(groupId, queueId);
        return withTenant.substring(withTenant.indexOf('/') + 1);
    }

    static String why(DropReason reason, String queue) {
        if (reason == DropReason.OVERFLOW && queue.equals(MQTT_TOPICS)) {
            return "Absent or slow subscribers of " + queue
                    + " lose their oldest messages; its subscriptions count them as"
                    + " missed. Delete unused sessions, or raise the limit that was reached: maxMessages, maxBytes, the"
                    + " quota storageBytes, or the nodes' heap (SLUICE_HEAP), of which absent sessions get a share.";
        }
        return switch (reason) {
            case EXPIRED ->
                "Messages of " + queue + " expired before they were consumed. Add consumers, or raise ttlMs.";
            case OVERFLOW ->
                queue + " is full and drops its oldest messages. Add consumers, or raise maxMessages and maxBytes.";
            case PURGED -> "Messages of " + queue + " were purged.";
            case DISCARDED -> "Consumers discarded messages of " + queue + ", which go to no dead-letter queue.";
            case UNROUTED ->
                "No subscription of " + queue
                        + " matches some of its messages. Check the filters and the message keys.";
            case DELETED -> queue + " was deleted with its messages.";
        };
    }

    private void tell(Kind kind, long tenantId, String subject, String text, long count) {
        String tenant = stats.nameOf(tenantId);
        if (events.happened(kind, tenant, subject, text, count)) {
            LOG.info("{}: tenant {}: {} ({} so far)", shard, tenant, text, count);
        }
    }

    /** Clients of AMQP and MQTT cannot be told why they get less than their prefetch. */
    void lookForBlockage(ShardMachine machine, long tenantId, long groupId, long queueId) {
        if (machine.queues().isBlockedByRunLimit(groupId, queueId)) {
            String queue = Partitions.plain(address(machine, groupId, queueId));
            String text = "Consumers of " + queue
                    + " get nothing new: too many messages are unacked, or"
                    + " wait for redelivery or for their message key."
                    + " Ack sooner, or give the nodes more heap.";
            tell(Kind.QUOTA_USED_UP, tenantId, queue, text, /* count= */ 1);
        }
    }

    void lookForQuarantine(ShardMachine machine, long groupId) {
        long index = machine.groups().quarantinedIndex(groupId);
        if (index > 0 && quarantined.add(groupId)) {
            String group = address(machine, groupId, 0);
            String text = "Queue group " + group
                    + " is stopped after an error in Sluice: its commands are refused. The logs of the nodes say more.";
            String tenant = stats.nameOf(machine.groups().tenantOf(groupId));
            events.happened(Kind.GROUP_QUARANTINED, tenant, group, text, /* count= */ 1);
            LOG.error(
                    "{}: tenant {}: {} It was entry {}.",
                    shard,
                    tenant,
                    text,
                    index,
                    machine.groups().quarantineCause(groupId));
        }
    }
}
