package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.NamePattern;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a policy with a length limit that would drop messages of a queue whose client declared
 * {@code x-overflow=reject-publish}.
 *
 * <p>This concerns only queues that were declared without a maximum length in format version 3. That version stored the
 * argument only in a label of the definition. Data shards do not get labels, so the shard would apply the policy's
 * default and drop the oldest messages.
 */
public final class RejectingQueueCheck {
    /** Limits the pattern matching of one request. Further queues count as matching. */
    private static final long MAX_STEPS = 1_000_000;

    private static final int MAX_NAMED = 10;

    private RejectingQueueCheck() {}

    /** Returns the reason why the group cannot have this valid policy yet, or null. */
    public static @Nullable String problem(GroupRecord group, PolicySpec policy) {
        NamePattern pattern = NamePattern.compile(policy.pattern());
        List<String> endangered = new ArrayList<>();
        long steps = 0;
        for (QueueRecord queue : group.queues().values()) {
            if (endangered.size() < MAX_NAMED && wouldBeginToDrop(queue, policy)) {
                String alias = queue.options().get(QueueOption.ALIAS);
                String name = alias.isEmpty() ? queue.name() : alias;
                steps += (long) pattern.stateCount() * name.length();
                if (steps > MAX_STEPS || pattern.isFoundIn(name)) {
                    endangered.add(queue.name());
                }
            }
        }
        return endangered.isEmpty()
                ? null
                : "the policy could drop messages of " + endangered
                        + ", whose x-overflow an earlier release did not keep:"
                        + " set bounds=ready on these queues, or give the policy overflow=reject-publish";
    }

    private static boolean wouldBeginToDrop(QueueRecord queue, PolicySpec policy) {
        QueueOptions own = queue.options();
        return queue.role().equals(QueueRole.ORDINARY)
                && queue.labels().getOrDefault(RabbitArguments.LABEL, "").contains("x-overflow=reject-publish")
                && own.get(QueueOption.OVERFLOW) == OverflowPolicy.REJECT
                && policy.targets().contains(PolicyTarget.of(own))
                && policy.over(own).get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST;
    }
}
