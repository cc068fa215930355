package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lag.ConsumerLags;
import io.sluice.tenantmanager.lag.LagSeries;
import io.sluice.tenantmanager.lag.LagWalk;
import io.sluice.tenantmanager.lag.TransactionSeries;
import io.sluice.tenantmanager.lists.LinkList;
import io.sluice.tenantmanager.rest.request.QueueList;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Responses;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.samples.TenantSample;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Serves one tenant's metrics in the text format of Prometheus: its limits, queues, subscriptions, consumer lags,
 * transactions and links. Unlike a node's own metrics, they cover the whole cluster, because a tenant may have only one
 * load-balanced address to scrape. The constants limit how many items one scrape reads.
 */
public record TenantMetrics(ControlState state, Samples samples, QueueList queues, DataShards shards, LinkList links) {
    private static final int MAX_TEMPORARY_QUEUES = 1_000;
    private static final int MAX_TOPICS = 100;
    private static final int MAX_SUBSCRIPTIONS = 100;
    private static final int MAX_LAGS = 1_000;
    private static final long SHARD_TIMEOUT_MS = 3_000;

    /** Maps the name of each series to its field in a row of the queue list. */
    private static final Map<String, String> QUEUE_SERIES = Map.of(
            "queue_in_total",
            "in",
            "queue_out_total",
            "out",
            "queue_waiting",
            "waiting",
            "queue_stuck",
            "stuck",
            "queue_unattended",
            "unattended",
            "queue_unacked",
            "unacked",
            "queue_consumers",
            "consumers",
            "queue_bytes",
            "bytes",
            "queue_failing",
            "failing",
            "queue_dead_lettered_total",
            "deadLettered");

    private record KafkaSeries(List<LagSeries> lags, TransactionSeries transactions) {}

    public void scrape(Request request) {
        TenantRecord tenant = request.tenant(state);
        // This runs in parallel with the other queries, since it may wait for a node that does not respond.
        Future<LinkSeries> linked = LinkSeries.collect(state.shares(), links, tenant);
        queues.rows(request, tenant, MAX_TEMPORARY_QUEUES)
                .compose(rows -> subscriptions(request, rows)
                        .compose(named -> ofKafka(request, tenant, rows)
                                .compose(kafka -> linked.compose(series ->
                                        request.offLoop(() -> text(tenant, rows.values(), named, kafka, series))))))
                .onSuccess(text -> Responses.end(request.ctx(), 200, PrometheusText.TYPE, text))
                .onFailure(request.ctx()::fail);
    }

    /**
     * Returns the statistics of subscriptions, by the address of their queue. It queries one queue at a time, and stops
     * at the first failure.
     */
    private Future<Map<String, List<SubscriptionStats>>> subscriptions(
            Request request, Map<QueuePath, JsonObject> rows) {
        List<QueuePath> topics = rows.entrySet().stream()
                .filter(row -> row.getKey().queue().form() != GroupForm.WORK && hasStatistics(row.getValue()))
                .map(Map.Entry::getKey)
                .limit(MAX_TOPICS)
                .toList();
        queues.charge(
                request.caller(),
                topics.stream().mapToInt(at -> at.queue().partitions()).sum());
        Map<String, List<SubscriptionStats>> found = new ConcurrentHashMap<>();
        Future<?> asked = Future.succeededFuture();
        for (QueuePath at : topics) {
            asked = asked.compose(previous -> new PartitionStats(shards)
                    .subscriptions(at.parts(), "", MAX_SUBSCRIPTIONS)
                    .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .onSuccess(named -> found.put(at.address(), named)));
        }
        return asked.transform(ended -> Future.succeededFuture(found));
    }

    /**
     * Collects the lags of consumer groups and the open transactions. It skips shards that have returned no statistics,
     * since waiting for them again would let the scrape time out.
     */
    private Future<KafkaSeries> ofKafka(Request request, TenantRecord tenant, Map<QueuePath, JsonObject> rows) {
        Set<Integer> silent = new HashSet<>();
        rows.forEach((at, row) -> {
            if (!hasStatistics(row) && at.queue().ready()) {
                silent.add(at.group().shard());
            }
        });
        return new LagWalk(new ConsumerLags(state, shards), tenant, MAX_LAGS, silent)
                .run()
                .onSuccess(walked -> queues.charge(request.caller(), walked.cost() + TransactionSeries.cost(tenant)))
                .compose(walked -> TransactionSeries.collect(new TransactionReader(state, shards), tenant, silent)
                        .map(transactions -> new KafkaSeries(walked.series(), transactions)));
    }

    private Buffer text(
            TenantRecord tenant,
            Collection<JsonObject> rows,
            Map<String, List<SubscriptionStats>> named,
            KafkaSeries kafka,
            LinkSeries linked) {
        PrometheusText text = new PrometheusText(tenant.name());
        TenantSample now = samples.tenant(tenant.name());
        now.levels().forEach((series, value) -> text.add(series.substring("sluice_".length()), value));
        now.throttled().forEach((limit, share) -> text.add("throttled_ratio", share, "limit", limit.label()));
        now.refused().forEach((limit, rate) -> text.add("refused_per_second", rate, "limit", limit.label()));
        state.effectiveLimits(tenant).amounts().forEach((limit, amount) -> {
            if (!amount.unlimited()) {
                text.add("limit", amount.value(), "limit", limit.label());
            }
        });
        if (tenant.ownership() != null) {
            text.add("tenant_owner", 1, "owner", tenant.owner(), "contact", tenant.contact());
        }
        rows.forEach(row -> addQueue(text, row));
        named.forEach((queue, all) -> all.stream()
                .filter(each -> !each.name().isEmpty())
                .forEach(each -> addSubscription(text, queue, each)));
        kafka.lags.forEach(lag -> addLag(text, lag));
        addTransactions(text, kafka.transactions);
        linked.addTo(text);
        return text.toBuffer();
    }

    private static void addTransactions(PrometheusText text, TransactionSeries series) {
        text.add("transactions_open", series.count());
        text.add("transactions_oldest_age_seconds", series.oldestAgeMs() / 1e3);
        for (TransactionSeries.Named each : series.named()) {
            text.add(
                    "transaction_age_seconds", each.ageMs() / 1e3, each.labels().toArray(String[]::new));
        }
    }

    private static void addLag(PrometheusText text, LagSeries lag) {
        for (int i = 0; i < LagSeries.COLUMNS.size(); i++) {
            String name = LagSeries.COLUMNS.get(i).name().substring("sluice_".length());
            text.add(name, lag.values().get(i).longValue(), lag.labels().toArray(String[]::new));
        }
    }

    private static boolean hasStatistics(JsonObject row) {
        return row.containsKey("depth");
    }

    private static void addQueue(PrometheusText text, JsonObject row) {
        String queue = row.getString("queue");
        String form = row.getString("form");
        text.add(
                "queue_up",
                hasStatistics(row) ? 1 : 0,
                "queue",
                queue,
                "form",
                form,
                "alias",
                row.getString("alias", ""));
        if (!hasStatistics(row)) {
            return;
        }
        QUEUE_SERIES.forEach((series, field) -> text.add(series, row.getLong(field), "queue", queue));
        text.add("queue_only_delays", row.getLong(QueueDetails.ONLY_DELAYS), "queue", queue);
        row.getJsonObject("dropped")
                .forEach(each -> text.add(
                        "queue_dropped_total", (Number) each.getValue(), "queue", queue, "reason", each.getKey()));
        if (form.equals(GroupForm.STREAM.label()) || form.equals(GroupForm.STATE.label())) {
            text.add("queue_retained", row.getLong("depth"), "queue", queue);
        } else if (form.equals(GroupForm.WORK.label())) {
            // In a topic, one subscription's progress would hide that another has no consumer.
            text.add("queue_consumed_total", row.getLong("consumed"), "queue", queue);
        }
        text.add("queue_oldest_age_seconds", row.getLong("oldestWaitingMs") / 1e3, "queue", queue);
        addDeferred(text, queue, row);
        if (row.containsKey(ExcessRetention.SUBSCRIPTION)) {
            String[] labels = {"queue", queue, "subscription", row.getString(ExcessRetention.SUBSCRIPTION)};
            text.add("subscription_held_messages", row.getLong(ExcessRetention.MESSAGES), labels);
            text.add("subscription_held_bytes", row.getLong(ExcessRetention.BYTES), labels);
        }
    }

    /** Adds the series of scheduled and prepared messages, only for the few queues that have them. */
    private static void addDeferred(PrometheusText text, String queue, JsonObject row) {
        if (row.containsKey(QueueDetails.SCHEDULED)) {
            text.add("queue_scheduled", row.getLong(QueueDetails.SCHEDULED), "queue", queue);
        }
        if (row.containsKey(QueueDetails.PREPARED)) {
            text.add("queue_prepared", row.getLong(QueueDetails.PREPARED), "queue", queue);
            text.add("queue_parked", row.getLong(QueueDetails.PARKED, 0L), "queue", queue);
            text.add(
                    "queue_oldest_prepared_age_seconds",
                    row.getLong(QueueDetails.OLDEST_PREPARED_MS) / 1e3,
                    "queue",
                    queue);
        }
    }

    private static void addSubscription(PrometheusText text, String queue, SubscriptionStats each) {
        String[] labels = {"queue", queue, "subscription", each.name()};
        text.add("subscription_lag", each.lag(), labels);
        text.add("subscription_lag_bytes", each.lagBytes(), labels);
        text.add("subscription_oldest_age_seconds", each.oldestAgeMs() / 1e3, labels);
        text.add("subscription_missed_total", each.missed(), labels);
    }
}
