package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The answer to a batch, once each of its entries has an outcome. */
final class EntryBatch {
    private static final int MAX_ENTRIES = 10;
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,80}");

    private final Reply reply;
    private final Action action;
    private final List<String> ids;
    private final @Nullable JsonObject[] successful;
    private final @Nullable JsonObject[] failed;
    private int left;
    private int retryableCount;

    EntryBatch(SqsRequest request, List<Parameters> entries) {
        this.reply = request.reply();
        this.action = request.action();
        this.ids = entries.stream().map(entry -> entry.text("Id", "")).toList();
        this.successful = new JsonObject[entries.size()];
        this.failed = new JsonObject[entries.size()];
        this.left = entries.size();
    }

    /** The parameters have a fault if the batch is refused as a whole. */
    static List<Parameters> entries(SqsRequest request) {
        List<Parameters> entries = request.parameters().entries("Entries");
        Fault fault = check(request.action().label().replace("Batch", ""), entries);
        if (fault != null) {
            request.parameters().fail(fault);
        }
        return entries;
    }

    private static @Nullable Fault check(String action, List<Parameters> entries) {
        if (entries.isEmpty()) {
            return new Fault(
                    Code.EMPTY_BATCH_REQUEST,
                    "There should be at least one " + action + "BatchRequestEntry in the request.");
        }
        if (entries.size() > MAX_ENTRIES) {
            return new Fault(
                    Code.TOO_MANY_ENTRIES_IN_BATCH_REQUEST,
                    "Maximum number of entries per request are " + MAX_ENTRIES + ". You have sent " + entries.size()
                            + ".");
        }
        Set<String> ids = new HashSet<>();
        for (Parameters entry : entries) {
            String id = entry.text("Id", "");
            if (!ID.matcher(id).matches()) {
                return new Fault(
                        Code.INVALID_BATCH_ENTRY_ID,
                        "A batch entry id can only contain alphanumeric characters, hyphens and underscores. It can be"
                                + " at most 80 letters long.");
            }
            if (!ids.add(id)) {
                return new Fault(Code.BATCH_ENTRY_IDS_NOT_DISTINCT, "Id " + id + " repeated.");
            }
        }
        return null;
    }

    /** @param result of the entry at that place, without its id */
    void succeeded(int index, JsonObject result) {
        successful[index] = new JsonObject().put("Id", ids.get(index)).mergeIn(result);
        done();
    }

    /** SDKs back off and repeat a request that is refused as a whole, but never an entry. */
    void failed(int index, Fault fault, int retryAfterMs) {
        boolean retryable = fault.code() == Code.REQUEST_THROTTLED || fault.code() == Code.SERVICE_UNAVAILABLE;
        if (retryable && ++retryableCount == ids.size()) {
            reply.refuse(fault, retryAfterMs);
            return;
        }
        failed[index] = new JsonObject()
                .put("Id", ids.get(index))
                .put("SenderFault", !retryable && fault.code().isOfSender())
                .put("Code", fault.code().queryCode())
                .put("Message", fault.message());
        done();
    }

    /** SDKs take an empty list for one that is there. */
    private void done() {
        left--;
        if (left == 0) {
            JsonObject result = new JsonObject();
            put(result, "Successful", successful);
            put(result, "Failed", failed);
            reply.answer(action, result);
        }
    }

    private static void put(JsonObject result, String name, @Nullable JsonObject[] entries) {
        JsonArray list = new JsonArray();
        for (JsonObject entry : entries) {
            if (entry != null) {
                list.add(entry);
            }
        }
        if (!list.isEmpty()) {
            result.put(name, list);
        }
    }
}
