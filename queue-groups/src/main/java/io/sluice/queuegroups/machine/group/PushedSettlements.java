package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.TransactionParts.Pushed;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.subscription.Subscriber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks and applies the settlements that a {@link ShardTransaction} carries for <em>pushed</em> deliveries, which are
 * those to a consumer as opposed to a pull receive. The consumers may be in several groups of the shard.
 *
 * <p>Each {@link Pushed} is one <em>item</em>. Instead of a settlement, an item may set a <em>mark</em>: an entry in an
 * MQTT session state that records a packet id of QoS 2, atomically with the publish or the ack of its message (ADR
 * 0101).
 */
final class PushedSettlements {

    private final List<Checked> checked = new ArrayList<>();
    private final List<Runnable> marks = new ArrayList<>();
    private @Nullable Settlement firstStale;

    /** A settlement whose tags are all still checked out to its consumer. */
    private record Checked(Consumers consumers, Subscriber subscriber, Settlement settlement) {}

    /**
     * Checks the settlements without applying them, and stops at the first stale one.
     *
     * @param groups the groups that may change, by id
     */
    PushedSettlements(long origin, List<Pushed> settlements, Map<Long, GroupMachine> groups) {
        for (Pushed pushed : settlements) {
            GroupMachine group = groups.get(pushed.groupId());
            if (group != null && pushed.epoch() == Pushed.MARK && tryPlanMark(group.sessionStates(), origin, pushed)) {
                continue;
            }
            Subscriber subscriber =
                    group == null ? null : group.consumers().get(new ClientKey(origin, pushed.consumer()));
            Settlement tags = pushed.settlement();
            if (group == null
                    || subscriber == null
                    || subscriber.epoch() != pushed.epoch()
                    || !subscriber.areAllCheckedOut(tags.firstTag(), tags.lastTag())) {
                firstStale = tags;
                return;
            }
            checked.add(new Checked(group.consumers(), subscriber, tags));
        }
    }

    /**
     * Plans the mark of an item for {@link #apply}, and changes no session state yet. Returns false if the connection
     * has lost its session state, the entry would exceed a size limit, or a mark is already planned.
     */
    private boolean tryPlanMark(SessionStates sessionStates, long origin, Pushed pushed) {
        SessionState sessionState = sessionStates.find(new ClientKey(origin, pushed.consumer()));
        Map<String, String> entry = StoredMqttSession.mark(pushed.settlement().firstTag());
        if (sessionState == null || !marks.isEmpty() || !sessionStates.fits(sessionState, entry)) {
            return false;
        }
        marks.add(() -> sessionStates.set(sessionState, entry));
        return true;
    }

    /**
     * Returns the first item that cannot be applied, or null if all can. The causes are: its group is missing or may
     * not change; its consumer is missing or has another epoch; one of its tags is no longer checked out; or it is a
     * mark that cannot be set.
     */
    @Nullable
    Settlement firstStale() {
        return firstStale;
    }

    boolean concerns(long queueId) {
        return checked.stream().anyMatch(each -> each.subscriber.queueId() == queueId);
    }

    /**
     * Applies the mark and the settlements, and returns the number of acked messages. Call it only if
     * {@link #firstStale()} is null; otherwise it would apply just the items before the stale one.
     */
    int apply() {
        marks.forEach(Runnable::run);

        // Requeue last. A requeued message takes the later messages of its key with it, and those could then no longer
        // be acked.
        checked.sort(Comparator.comparing(each -> each.settlement.outcome().requeues()));
        int acked = 0;
        for (Checked each : checked) {
            Settlement s = each.settlement;
            long count = each.consumers.subscription(each.subscriber).settle(each.subscriber, s);
            acked += s.outcome() == Outcome.ACK ? (int) count : 0;
            each.consumers.touch(each.subscriber);
        }
        return acked;
    }
}
