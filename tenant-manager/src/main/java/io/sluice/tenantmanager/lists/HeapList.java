package io.sluice.tenantmanager.lists;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.samples.HeapWarning;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Reports how much heap the tenants use. Each node counts that in its own {@link HeapAccount}. This class exports this
 * node's account as metrics, and collects the accounts of all nodes through {@link NodeLists}, for the admin API and
 * for checks before a change. Safe for any thread.
 */
public final class HeapList {
    private static final String LIST = "heap";
    private static final String TENANT_ID = "tenantId";
    private static final String NODE = "node";
    private static final String HELD = "heldBytes";
    private static final int LISTED_TENANTS = 10;
    private static final Comparator<JsonObject> BY_NODE = Comparator.comparing(row -> row.getString(NODE));

    private final NodeLists lists;
    private final String self;
    private final HeapAccount account;
    private final Directory directory;

    public HeapList(NodeLists lists, String self, HeapAccount account, Directory directory) {
        this.lists = lists;
        this.self = self;
        this.account = account;
        this.directory = directory;
    }

    /** Starts responding to queries about this node's heap account, and registers its metrics. */
    public void serve(Meters meters) {
        lists.serve(
                LIST,
                query -> Future.succeededFuture(
                        JsonArray.of(query.containsKey(TENANT_ID) ? tenantRow(query.getLong(TENANT_ID)) : nodeRow())));
        meters.gauge("sluice_heap_capacity_bytes", "Heap that all tenants together may use", account::capacityBytes);
        meters.gauge("sluice_heap_tenant_limit_bytes", "Heap that one tenant may use now", account::shareBytes);
        for (HeapUse use : HeapUse.values()) {
            meters.gauge("sluice_heap_held_bytes", "Heap that tenants use", () -> heldBytes(use), "use", use.label());
        }
        meters.table(
                List.of(new Meters.Column("sluice_heap_tenant_bytes", "Heap of the tenants that use the most")),
                this::series);
        meters.table(
                List.of(new Meters.Column("sluice_heap_warning", "1 while the largest tenant is close to its limit")),
                max -> List.of(warning()
                        .map(found -> warningRow(found.tenant(), found.use().label(), 1))
                        .orElse(warningRow("", "", 0))));
    }

    private static Meters.Row warningRow(String tenant, String use, double value) {
        return new Meters.Row(List.of("largest_tenant", tenant, "use", use), List.of(value));
    }

    /** Returns this node's warning, if its largest tenant is close to the heap limit. */
    public Optional<HeapWarning> warning() {
        return HeapWarning.of(account, id -> {
            TenantView tenant = directory.tenant(id);
            return tenant == null ? null : tenant.name();
        });
    }

    /** Returns the heap account of each node, with the tenants that use the most there. */
    public Future<JsonObject> ofNodes() {
        return lists.ask(LIST, new JsonObject())
                .map(answer -> JsonObject.of(
                        "nodes",
                                new JsonArray(
                                        answer.rows().stream().sorted(BY_NODE).toList()),
                        "silent", new JsonArray(answer.silent())));
    }

    /** Returns the tenant's heap on the node where it uses the most, among the nodes that respond. */
    public Future<JsonObject> ofTenant(long tenantId) {
        return lists.ask(LIST, JsonObject.of(TENANT_ID, tenantId))
                .map(answer -> answer.rows().stream()
                        .max(Comparator.<JsonObject>comparingLong(row -> row.getLong(HELD))
                                .thenComparing(BY_NODE.reversed()))
                        .orElseThrow());
    }

    /**
     * Returns the most heap that the tenant uses on any responding node. Buffers are excluded, because a running export
     * of the tenant uses buffers itself, and would inflate the result.
     */
    public Future<Long> maxHeldBytes(long tenantId) {
        return lists.ask(LIST, JsonObject.of(TENANT_ID, tenantId))
                .map(answer -> answer.rows().stream()
                        .mapToLong(row ->
                                row.getLong(HELD) - row.getJsonObject("uses").getLong(HeapUse.BUFFERS.label()))
                        .max()
                        .orElseThrow());
    }

    /**
     * Returns the smallest remaining capacity for the tenant's backlog, among the responding nodes that store some of
     * it. If none does, all responding nodes count.
     */
    public Future<Long> backlogRoomBytes(long tenantId) {
        return lists.ask(LIST, JsonObject.of(TENANT_ID, tenantId)).map(answer -> backlogRoomBytes(answer.rows()));
    }

    static long backlogRoomBytes(List<JsonObject> rows) {
        String backlog = HeapUse.BACKLOG.label();
        List<JsonObject> holders = rows.stream()
                .filter(row -> row.getJsonObject("uses").getLong(backlog) > 0)
                .toList();
        return (holders.isEmpty() ? rows : holders)
                .stream()
                        .mapToLong(row -> row.getJsonObject("room").getLong(backlog))
                        .min()
                        .orElseThrow();
    }

    private JsonObject tenantRow(long tenantId) {
        return holding(tenantId)
                .put(NODE, self)
                .put("limitBytes", account.shareBytes())
                .put("room", byUse(use -> account.allows(tenantId, use, 0) ? account.roomBytes(tenantId, use) : 0));
    }

    private JsonObject nodeRow() {
        JsonArray tenants = new JsonArray();
        largest(LISTED_TENANTS)
                .forEach(tenant -> tenants.add(holding(tenant.tenantId()).put("tenant", tenant.name())));
        return new JsonObject()
                .put(NODE, self)
                .put(HELD, account.usedBytes())
                .put("capacityBytes", account.capacityBytes())
                .put("limitBytes", account.shareBytes())
                .put("uses", byUse(this::heldBytes))
                .put("tenants", tenants);
    }

    private JsonObject holding(long tenantId) {
        return JsonObject.of(HELD, account.heldBytes(tenantId), "uses", byUse(use -> account.heldBytes(tenantId, use)));
    }

    private static JsonObject byUse(ToLongFunction<HeapUse> bytes) {
        JsonObject uses = new JsonObject();
        for (HeapUse use : HeapUse.values()) {
            uses.put(use.label(), bytes.applyAsLong(use));
        }
        return uses;
    }

    private List<Meters.Row> series(int maxTenants) {
        List<Meters.Row> rows = new ArrayList<>();
        for (TenantView tenant : largest(maxTenants)) {
            for (HeapUse use : HeapUse.values()) {
                double bytes = (double) account.heldBytes(tenant.tenantId(), use);
                if (bytes != 0) {
                    rows.add(new Meters.Row(List.of("tenant", tenant.name(), "use", use.label()), List.of(bytes)));
                }
            }
        }
        return rows;
    }

    private long heldBytes(HeapUse use) {
        return account.tenants().stream()
                .mapToLong(id -> account.heldBytes(id, use))
                .sum();
    }

    /**
     * Returns the tenants that use the most heap. It sorts copies of the numbers, which change concurrently. A deleted
     * tenant has no name, and is left out.
     */
    private List<TenantView> largest(int max) {
        return account.tenants().stream()
                .map(id -> Map.entry(id, account.heldBytes(id)))
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .map(held -> directory.tenant(held.getKey()))
                .filter(Objects::nonNull)
                .limit(max)
                .toList();
    }
}
