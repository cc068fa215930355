package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.options.Addresses;
import io.sluice.protocol.QueueOption;
import org.jspecify.annotations.Nullable;

/** The settings of a queue that decide whether it suits an offer or a link. */
record QueueShape(String form, int partitions, boolean inMemory) {
    private static final String FORM = QueueOption.FORM.label();

    /** Returns the shape in a tenant's document, or null if the document lacks the queue. */
    static @Nullable QueueShape in(JsonNode document, String address) {
        JsonNode group = group(document, address);
        JsonNode queue = queue(document, address);
        return queue.isMissingNode()
                ? null
                : new QueueShape(
                        queue.path(FORM).asText(group.path(FORM).asText("work")),
                        queue.path(QueueOption.PARTITIONS.label()).asInt(1),
                        group.path("storage").asText().equals("memory"));
    }

    /** Returns the shape once {@code wanted} is applied without pruning, or null if there will be no such queue. */
    static @Nullable QueueShape after(JsonNode before, JsonNode wanted, String address) {
        QueueShape known = in(before, address);
        QueueShape declared = in(wanted, address);
        if (known == null || declared == null) {
            return known == null ? declared : known;
        }
        JsonNode entry = queue(wanted, address);
        boolean keepsForm = !entry.has(FORM)
                && PrunePlanner.declaration(address, queue(before, address), entry)
                        .options()
                        .contains(FORM);
        return keepsForm ? new QueueShape(known.form, declared.partitions, declared.inMemory) : declared;
    }

    private static JsonNode group(JsonNode document, String address) {
        return named(document.path("groups"), Addresses.split(address)[0]);
    }

    private static JsonNode queue(JsonNode document, String address) {
        return named(group(document, address).path("queues"), Addresses.split(address)[1]);
    }

    private static JsonNode named(JsonNode list, String name) {
        return ApplyPlanner.byName(list).getOrDefault(name, AdminApi.JSON.missingNode());
    }
}
