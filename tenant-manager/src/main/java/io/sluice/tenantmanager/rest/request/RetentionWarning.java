package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.queues.FormRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the warning for a request that gives a stream a {@code maxAgeMs} while its {@code maxMessages} equals the
 * default. The caller probably expects messages to stay for that time, but the limit on their number may drop them
 * earlier.
 */
final class RetentionWarning {
    private static final int MAX_NAMED = 5;

    private RetentionWarning() {}

    /** @param after the tenant as the command leaves it */
    static Optional<String> of(ControlCommand command, TenantRecord after) {
        List<String> streams = NamedQueues.byGroup(command)
                .flatMap(group -> group.queues().stream()
                        .filter(queue -> keepsDefault(after.groups().get(group.name()), queue))
                        .map(queue -> group.name() + "/" + queue.name()))
                .toList();
        if (streams.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", streams.stream().limit(MAX_NAMED).toList())
                + (streams.size() > MAX_NAMED ? " and " + (streams.size() - MAX_NAMED) + " more" : "");
        return Optional.of(String.format(
                Locale.ROOT,
                "%s: the default maxMessages of %,d still applies, so messages may be dropped before maxAgeMs;"
                        + " set maxMessages to 0 to remove that limit",
                names,
                FormRules.STREAM_MESSAGES));
    }

    /**
     * Returns whether the request sets an age limit, and the queue's resulting {@code maxMessages} equals the default
     * for streams, even if the request sets that value explicitly. A change of queue type counts as setting an age
     * limit, since it turns {@code ttlMs} into {@code maxAgeMs}.
     */
    private static boolean keepsDefault(@Nullable GroupRecord group, QueueSpec asked) {
        QueueRecord queue = group == null ? null : group.queues().get(asked.name());
        return queue != null
                && (asked.options().containsKey(QueueOption.MAX_AGE_MS.label())
                        || asked.options().containsKey(QueueOption.FORM.label()))
                && queue.options().get(QueueOption.MAX_AGE_MS) > 0
                && queue.options().get(QueueOption.MAX_MESSAGES) == FormRules.STREAM_MESSAGES;
    }
}
