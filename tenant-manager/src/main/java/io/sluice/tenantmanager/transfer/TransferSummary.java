package io.sluice.tenantmanager.transfer;

import io.sluice.tenantmanager.service.inspect.ExpiryReport;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of an export or import of a tenant, as shown to the operator.
 *
 * @param bytes the approximate size of the messages
 * @param notes sentences that say what was left out or changed
 * @param expiry the imported messages that have expired or will expire; null for an export
 */
public record TransferSummary(
        String tenant,
        int groups,
        int queues,
        long messages,
        long bytes,
        List<String> notes,
        @Nullable ExpiryReport expiry) {
    /**
     * Returns this summary without the messages that an import drops, and with a note on them. A transaction published
     * those messages to a queue that was deleted before the export.
     */
    TransferSummary without(long orphanedResults) {
        if (orphanedResults == 0) {
            return this;
        }
        String note = "results of transactions whose queue was deleted before the export are dropped: "
                + orphanedResults + ". To keep them, undelete the queue and export again";
        List<String> all = Stream.concat(notes.stream(), Stream.of(note)).toList();
        return new TransferSummary(tenant, groups, queues, messages - orphanedResults, bytes, all, expiry);
    }

    public JsonObject toJson() {
        JsonObject json = new JsonObject()
                .put("tenant", tenant)
                .put("groups", groups)
                .put("queues", queues)
                .put("messages", messages)
                .put("bytes", bytes)
                .put("notes", new JsonArray(notes));
        return expiry == null ? json : json.put("expiry", expiry.toJson());
    }
}
