package io.sluice.tenantmanager.service;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Says what more partitions do to a queue that exists. No message moves, but keys do. Pure. */
final class GrowthConsequences {
    private GrowthConsequences() {}

    static List<Consequence> of(TenantRecord before, TenantRecord after) {
        List<Consequence> found = new ArrayList<>();
        for (GroupRecord group : before.homeGroups().values()) {
            for (QueueRecord next :
                    after.groups().getOrDefault(group.name(), group).queues().values()) {
                QueueRecord queue = group.queues().get(next.name());
                if (queue != null && next.partitions() > queue.partitions()) {
                    add(group.name() + "/" + next.name() + ": ", queue, next, found);
                }
            }
        }
        return found;
    }

    private static void add(String subject, QueueRecord queue, QueueRecord next, List<Consequence> found) {
        QueueOptions options = next.options();
        boolean stream = next.form() == GroupForm.STREAM;
        // A key stays if its hash leaves the same remainder by both counts.
        int staying = BigInteger.valueOf(queue.partitions())
                .gcd(BigInteger.valueOf(next.partitions()))
                .intValue();
        String order = subject + "with " + next.partitions() + " partitions in place of " + queue.partitions()
                + ", about " + 100 * (next.partitions() - staying) / next.partitions()
                + " % of the keys change their partition, and their order breaks once:"
                + " new messages can overtake older ones"
                + (stream ? ", also in each replay" : " that still wait or are unacked");
        found.add(stream || options.get(QueueOption.ORDER_BY_KEY) ? Consequence.risk(order) : Consequence.note(order));
        if (!options.get(QueueOption.DEDUPE_HEADER).isEmpty()) {
            found.add(Consequence.risk(
                    subject + "a key that changes its partition can repeat an earlier message unnoticed"));
        }
        if (stream) {
            found.add(Consequence.note(
                    subject + "subscriptions begin each new partition at its first message, and are not paused there"));
        }
        if (next.form() == GroupForm.TOPIC) {
            found.add(Consequence.note(subject + "its subscriptions get all messages of the new partitions,"
                    + " which keep every message for about 40 s, within their bounds"));
        }
        found.add(Consequence.note(subject + "bounds hold for each partition, and their number cannot fall again"));
    }
}
