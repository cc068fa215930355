package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.tenantmanager.balance.NodeSurvey;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.cluster.OperatorHandlers;
import io.sluice.tenantmanager.rest.request.GrowingBacklogs;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.samples.Column;
import io.sluice.tenantmanager.samples.Finding;
import io.sluice.tenantmanager.samples.FullQuotas;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.samples.Stalls;
import io.sluice.tenantmanager.samples.TenantSample;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the web console's overview: the current rates of the cluster or a tenant, a tenant's history, and the list of
 * tenants. An overview includes a {@link Finding}, the most important current problem. The numbers come from the
 * {@link Samples} that every node takes once a second, so no request waits for a shard.
 */
public final class OverviewHandlers {
    /**
     * The number of tenants that the console lists. The console sends no limit, because validating a parameter is a
     * third of the cost of this request.
     */
    private static final int DEFAULT_LIMIT = 50;

    private static final Column PUBLISHED = Column.ALL.get(0);

    /**
     * Tenants with refused requests come first. The rest of the order is by throttled time, bytes per second and
     * waiting messages.
     */
    private static final Comparator<TenantSample> BY_IMPORTANCE = Comparator.comparing(
                    (TenantSample tenant) -> tenant.refusedPerSecond() == 0)
            .thenComparing(
                    Comparator.comparingDouble(TenantSample::throttledShare).reversed())
            .thenComparing(
                    Comparator.comparingDouble(TenantSample::bytesPerSecond).reversed())
            .thenComparing(Comparator.comparingDouble(TenantSample::waiting).reversed())
            .thenComparing(TenantSample::tenant);

    private final ControlState state;
    private final Samples samples;
    private final ClusterView cluster;
    private final GrowingBacklogs backlogs;
    private volatile @Nullable CachedResponse cached;

    /**
     * The inputs that determine a response, and so the key of the cached one.
     *
     * @param sample the number of the sample
     * @param changes the number of the last change of the definitions
     */
    private record CacheKey(long sample, long changes, int limit, boolean recent) {}

    private record CachedResponse(CacheKey key, Buffer answer) {}

    public OverviewHandlers(ControlState state, Samples samples, ClusterView cluster, GrowingBacklogs backlogs) {
        this.backlogs = backlogs;
        this.state = state;
        this.samples = samples;
        this.cluster = cluster;
    }

    /**
     * Responds with the cluster's overview. Many consoles may be open, so the response is cached until there is a new
     * sample or a definition changes.
     */
    public void now(Request request) {
        Samples.Newest newest = samples.newest();
        CacheKey key = new CacheKey(
                newest.number(),
                state.changes(),
                request.intParameter("limit", DEFAULT_LIMIT),
                request.isTrue("recent"));
        CachedResponse last = cached;
        if (last == null || !last.key().equals(key)) {
            last = new CachedResponse(
                    key, now(newest.tenants(), key.limit(), key.recent()).toBuffer());
            cached = last;
        }
        request.answer(200, last.answer());
    }

    private JsonObject now(List<TenantSample> active, int limit, boolean recent) {
        List<TenantSample> tenants = active.stream()
                .filter(tenant -> state.tenant(tenant.tenant()) != null)
                .sorted(BY_IMPORTANCE)
                .toList();
        JsonArray rows = new JsonArray();
        double written =
                tenants.stream().mapToDouble(TenantSample::logBytesPerSecond).sum();
        for (TenantSample tenant : tenants.subList(0, Math.min(limit, tenants.size()))) {
            // For the operator only: a tenant could compute from its share how much the others write.
            double share = written == 0 ? 0 : tenant.logBytesPerSecond() / written;
            rows.add((recent ? withRecent(tenant) : row(tenant)).put("logShare", Views.rounded(share)));
        }
        Stalls stalls = samples.stalls();
        Finding found = orZoneRisk(orOfTenants(samples.finding(tenants), tenants));
        return stalls.addTo(new JsonObject())
                .put("time", Views.time(cluster.nowMs()))
                .put("node", cluster.self())
                .put("finding", finding(stalls.finding().map(found::orWorse).orElse(found)))
                .put("nodes", Views.array(cluster.nodes(), OperatorHandlers::node))
                .put("shards", Views.array(cluster.shards(), OperatorHandlers::shard))
                .put("total", total(tenants))
                .put("tenants", rows)
                .put("tenantCount", state.tenants().size());
    }

    /** Returns the most important of three findings: the given one, a growing backlog, and a full quota. */
    private Finding orOfTenants(Finding found, List<TenantSample> tenants) {
        Finding worst = backlogs.orGrowing(found, tenants);
        return FullQuotas.find(state, tenants).map(worst::orWorse).orElse(worst);
    }

    private Finding orZoneRisk(Finding found) {
        return new NodeSurvey(state, cluster).finding().map(found::orWorse).orElse(found);
    }

    /** Lists all tenants, including those without traffic. */
    public void listTenants(Request request) {
        boolean withStatistics = request.isTrue("figures");
        request.answer(
                200,
                () -> Pages.byName(
                        request, "tenants", state.tenants(), withStatistics ? this::summary : Views::summary));
    }

    private JsonObject summary(TenantRecord tenant) {
        TenantSample sample = samples.tenant(tenant.name());
        return Views.summary(tenant)
                .put("published", Views.rounded(PUBLISHED.value().applyAsDouble(sample)))
                .put("waiting", Views.rounded(sample.waiting()));
    }

    public void tenant(Request request) {
        TenantRecord known = request.tenant(state);
        TenantSample tenant = samples.tenant(known.name());
        request.answer(
                200,
                new JsonObject()
                        .put("time", Views.time(cluster.nowMs()))
                        .put("finding", finding(orOfTenants(samples.finding(tenant), List.of(tenant))))
                        .put("tenant", withRecent(tenant)));
    }

    private static JsonObject finding(Finding finding) {
        JsonObject json = new JsonObject()
                .put("kind", finding.kind().label())
                .put("severity", finding.kind().severity().name().toLowerCase(Locale.ROOT))
                .put("title", finding.title())
                .put("detail", finding.detail());
        put(json, "tenant", finding.tenant());
        put(json, "cause", finding.cause());
        put(json, "limit", finding.limit());
        return json;
    }

    private static void put(JsonObject json, String field, String value) {
        if (!value.isEmpty()) {
            json.put(field, value);
        }
    }

    private JsonObject withRecent(TenantSample tenant) {
        JsonArray published = new JsonArray();
        for (double value : samples.past(tenant.tenant(), false).column(PUBLISHED)) {
            published.add(Math.round(value));
        }
        return row(tenant).put("recent", published);
    }

    private static JsonObject row(TenantSample tenant) {
        JsonObject row = statistics(tenant).put("tenant", tenant.tenant());
        if (!tenant.throttled().isEmpty()) {
            row.put("limits", byLimit(tenant.throttled()));
        }
        if (!tenant.refused().isEmpty()) {
            row.put("refused", byLimit(tenant.refused()));
        }
        return row;
    }

    private static JsonObject statistics(TenantSample tenant) {
        JsonObject json = new JsonObject();
        Column.ALL.forEach(
                column -> json.put(column.name(), Views.rounded(column.value().applyAsDouble(tenant))));
        return json;
    }

    private static JsonObject byLimit(Map<LimitName, Double> amounts) {
        JsonObject json = new JsonObject();
        amounts.forEach((limit, amount) -> json.put(limit.label(), Views.rounded(amount)));
        return json;
    }

    private static JsonObject total(List<TenantSample> tenants) {
        JsonObject json = new JsonObject();
        for (Column column : Column.SUMMED) {
            json.put(
                    column.name(),
                    Views.rounded(tenants.stream().mapToDouble(column.value()).sum()));
        }
        return json;
    }

    public void history(Request request) {
        TenantRecord tenant = request.tenant(state);
        Samples.Past past = samples.past(tenant.name(), "24h".equals(request.parameter("range")));
        JsonArray points = new JsonArray();
        for (float[] point : past.points()) {
            JsonArray values = new JsonArray();
            for (float value : point) {
                values.add(Views.rounded(value));
            }
            points.add(values);
        }
        request.answer(
                200,
                new JsonObject()
                        .put("tenant", tenant.name())
                        .put("from", Views.time(past.fromMs()))
                        .put("stepMs", past.stepMs())
                        .put("since", Views.time(past.sinceMs()))
                        .put(
                                "fields",
                                new JsonArray(
                                        Column.ALL.stream().map(Column::name).toList()))
                        .put("points", points));
    }
}
