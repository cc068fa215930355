package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Selector;
import io.sluice.protocol.TextMap;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates the selectors of the subscriptions that a queue's definition declares. A selector is a condition on message
 * headers, as in JMS.
 */
final class SelectorRules {
    /** A data shard's log stores an option's length in 16 bits, so all selectors together must stay below 64 KiB. */
    private static final int MAX_BYTES = 60_000;

    private SelectorRules() {}

    /** @param before the queue whose selectors must stay, or null if they may change */
    static @Nullable Refused check(QueueRecord queue, @Nullable QueueRecord before, String name, String field) {
        String problem = problem(queue);
        if (problem != null) {
            return Refused.invalid(field + "selectors", "queue " + name + ": " + problem);
        }
        for (String subscription : queue.declaredSubscriptions().keySet()) {
            if (before != null
                    && before.declaredSubscriptions().containsKey(subscription)
                    && !before.selector(subscription).equals(queue.selector(subscription))) {
                return Refused.conflict(
                        field + "selectors",
                        "subscription '" + subscription + "' of queue " + name + " has the selector \""
                                + before.selector(subscription)
                                + "\", which cannot change: take it out, delete it, and declare it anew");
            }
        }
        return null;
    }

    private static @Nullable String problem(QueueRecord queue) {
        TextMap selectors = queue.options().get(QueueOption.SELECTORS);
        int bytes = selectors.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            return "its selectors have " + bytes + " bytes; shorten them to " + MAX_BYTES;
        }

        for (Map.Entry<String, String> entry : selectors.entries().entrySet()) {
            String problem = queue.declaredSubscriptions().containsKey(entry.getKey())
                    ? Selector.problem(entry.getValue(), FormatFeature.SELECTORS.since())
                    : "it is not declared; add it to subscriptions, or take it out of selectors";
            if (problem != null) {
                return "subscription '" + entry.getKey() + "': " + problem;
            }
        }
        return null;
    }
}
