package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.CliException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The subscriptions that a queue's definition declares. */
final class DeclaredSubscriptions {
    @Option(
            names = "--subscription",
            paramLabel = "NAME=FILTER",
            description = "declare this subscription of a topic, with a filter for message keys, for example"
                    + " billing=orders.#; the filter # matches all messages")
    private @Nullable Map<String, String> subscriptions;

    @Option(
            names = "--selector",
            paramLabel = "NAME=SELECTOR",
            description = "give a declared subscription a selector, for example 'large=total > 100'; NAME= means no"
                    + " selector")
    private @Nullable Map<String, String> selectors;

    /** @param queue fetches the queue's present definition */
    void addTo(ObjectNode options, Supplier<JsonNode> queue) {
        if (subscriptions != null) {
            subscriptions.forEach(options.putObject("subscriptions")::put);
        }
        if (selectors != null) {
            ObjectNode all = presentSelectors(queue, options.putObject("selectors"));
            selectors.forEach((name, where) -> {
                if (where.isEmpty()) {
                    all.remove(name);
                } else {
                    all.put(name, where);
                }
            });
        }
    }

    /** The request replaces all selectors, and a subscription whose selector is left out would get every message. */
    private ObjectNode presentSelectors(Supplier<JsonNode> queue, ObjectNode into) {
        try {
            if (queue.get().path("selectors") instanceof ObjectNode present) {
                into.setAll(present);
            }
        } catch (CliException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
        return subscriptions == null ? into : into.retain(subscriptions.keySet());
    }
}
