package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.spi.DataShards;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Forecasts what adding partitions does to an existing queue. Stored messages stay where they are, but many message
 * keys then map to another partition, which can break their order and their duplicate detection. Safe for any thread.
 */
final class GrowthConsequences {
    private GrowthConsequences() {}

    /** Returns the consequences that follow from the two definitions alone. */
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

    /**
     * Returns the queries for the length limits of topics that get more partitions. The limits may come from a policy,
     * which only the shard has.
     */
    static List<ConsequenceQuery> about(DataShards shards, TenantRecord before, TenantRecord after) {
        List<ConsequenceQuery> queries = new ArrayList<>();
        for (GroupRecord group : before.homeGroups().values()) {
            List<QueueRecord> topics = after.groups().getOrDefault(group.name(), group).queues().values().stream()
                    .filter(next -> next.form() == GroupForm.TOPIC
                            && next.partitions()
                                    > group.queues()
                                            .getOrDefault(next.name(), next)
                                            .partitions())
                    .toList();
            if (!topics.isEmpty()) {
                queries.add(new ConsequenceQuery(
                        group,
                        () -> HomePolicies.read(
                                shards,
                                group,
                                policies -> topics.stream()
                                        .flatMap(topic -> ofLengthLimits(group, topic, policies).stream())
                                        .toList())));
            }
        }
        return queries;
    }

    private static List<Consequence> ofLengthLimits(GroupRecord group, QueueRecord topic, HomePolicies policies) {
        PolicySpec policy = policies.choose(topic, topic.options());
        QueueOptions options = policy == null ? topic.options() : policy.over(topic.options());
        if (options.get(QueueOption.MAX_MESSAGES) == 0 && options.get(QueueOption.MAX_BYTES) == 0) {
            return List.of();
        }
        String subject = group.name() + "/" + topic.name() + ": ";
        if (options.get(QueueOption.OVERFLOW) == OverflowPolicy.REJECT) {
            return List.of(Consequence.risk(subject + "for about 40 s, acks free no capacity in the new partitions,"
                    + " so publishes are rejected at their length limit; raise it first to fit 40 s of messages"));
        }
        return List.of(Consequence.note(subject
                + "its length limit may drop messages of a subscription with a filter sooner in the new partitions"));
    }

    private static boolean promisesOrder(QueueOptions options) {
        return options.get(QueueOption.ORDER_BY_KEY)
                || options.get(QueueOption.MODES).entries().values().stream()
                        .map(SubscriptionMode::parse)
                        .anyMatch(mode -> mode == SubscriptionMode.KEYED || mode == SubscriptionMode.SINGLE);
    }

    private static void add(String subject, QueueRecord queue, QueueRecord next, List<Consequence> found) {
        QueueOptions options = next.options();
        boolean stream = next.form() == GroupForm.STREAM;
        // A message key stays in its partition if its hash has the same remainder for both partition counts.
        int staying = BigInteger.valueOf(queue.partitions())
                .gcd(BigInteger.valueOf(next.partitions()))
                .intValue();
        String order = subject + "with " + next.partitions() + " partitions in place of " + queue.partitions()
                + ", about " + 100 * (next.partitions() - staying) / next.partitions()
                + " % of the message keys change their partition, and their order breaks once:"
                + " new messages can overtake older ones"
                + (stream ? ", also in each replay" : " that still wait or are unacked");
        found.add(stream || promisesOrder(options) ? Consequence.risk(order) : Consequence.note(order));
        if (!options.get(QueueOption.DEDUPE_HEADER).isEmpty()) {
            found.add(Consequence.risk(
                    subject + "a message key that changes its partition can repeat an earlier message unnoticed"));
        }
        if (options.get(QueueOption.KEEP_UNACKED)) {
            found.add(Consequence.note(subject + "its durable subscriptions are copied with their pause, and get all"
                    + " messages of the new partitions, which keep every message for about 40 s"));
        } else if (stream) {
            found.add(Consequence.note(
                    subject + "subscriptions begin each new partition at its first message, and are not paused there"));
        }
        if (next.form() == GroupForm.TOPIC) {
            found.add(Consequence.note(subject + "its subscriptions get all messages of the new partitions,"
                    + " which keep every message for about 40 s, within their length limits;"
                    + " but the consumer of a subscription of a session state ends"));
            found.add(Consequence.note(subject + "a subscription with a filter that enters a new partition after its"
                    + " first message counts all messages there, in its lag and in the length limits"));
        }
        found.add(Consequence.note(
                subject + "length limits apply to each partition, and the number of partitions cannot be reduced"));
    }
}
