package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.KafkaNames;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the requests that list and abort the unfinished Kafka transactions in a queue group. */
public record TransactionHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
    private static final int DEFAULT_LIMIT = 100;
    private static final Pattern CURSOR = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})(?:-([0-9]{1,9}))?");

    /**
     * The decoded cursor of the list.
     *
     * @param left how many more transactions to list; it ends the paging while new transactions keep beginning. See
     *     {@link TransactionPage#unfinishedLeft}
     */
    private record ListPlace(TransactionPage.Cursor cursor, int left) {}

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listTransactions", this::list);
        handlers.put("abortTransaction", this::abort);
    }

    private void list(Request request) {
        GroupRecord home = request.group(request.tenant(state));
        ListPlace after = place(request.parameter("after", ""));
        new TransactionReader(state, shards)
                .unfinished(home, after.cursor, request.intParameter("limit", DEFAULT_LIMIT))
                .onFailure(failure -> request.shardFailed(home, failure))
                .onSuccess(page -> request.answer(200, () -> pageView(home, page, page.unfinishedLeft(after.left))));
    }

    private void abort(Request request) {
        TenantRecord tenant = request.tenant(state);
        JsonObject body = request.body();
        changes.run(
                request,
                changes.inShards()
                        .abortTransaction(
                                tenant, request.group(tenant), body.getString("id"), body.getString("instance")),
                JsonObject.of("aborted", true));
    }

    private static ListPlace place(String after) {
        if (after.isEmpty()) {
            return new ListPlace(TransactionPage.Cursor.NONE, Integer.MAX_VALUE);
        }
        Matcher parts = CURSOR.matcher(after);
        if (!parts.matches()) {
            throw Declined.invalid("after", "must be the value of 'next' from the previous page");
        }
        return new ListPlace(
                new TransactionPage.Cursor(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
                parts.group(3) == null ? Integer.MAX_VALUE : Integer.parseInt(parts.group(3)));
    }

    private static JsonObject pageView(GroupRecord home, TransactionPage page, int left) {
        TransactionPage.Cursor next = page.next();
        return new JsonObject()
                .put("transactions", Views.array(page.rows(), row -> view(home, row)))
                .put("total", page.unfinishedCount())
                .put("next", left == 0 ? null : next.beganMs() + "-" + next.rowId() + "-" + left);
    }

    private static JsonObject view(GroupRecord home, TransactionPage.Row row) {
        String state = switch (row.phase()) {
            case OPEN -> "open";
            case COMMITTED -> "committing";
            case ABORTED, FENCED, TIMED_OUT -> "aborting";
            case EMPTY -> "ending";
        };
        return new JsonObject()
                .put("id", row.name())
                .put("instance", row.instance())
                .put("state", state)
                .put("ageMs", row.ageMs())
                .put("timeoutMs", row.timeoutMs())
                .put("topics", Views.array(row.topics(), topic -> topicView(home, topic)));
    }

    private static JsonObject topicView(GroupRecord home, TransactionPage.Topic topic) {
        QueueRecord queue = home.queues().get(topic.queue());
        return new JsonObject()
                .put("topic", queue == null ? topic.queue() : KafkaNames.topicOf(queue.name(), queue.options()))
                .put("queue", topic.queue())
                .put("partitions", new JsonArray(topic.partitions()));
    }
}
