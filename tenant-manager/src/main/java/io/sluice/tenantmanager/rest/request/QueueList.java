package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Handles the requests that list queues with their statistics: one tenant's queues a page at a time ({@link #list}), or
 * the best matches among all tenants ({@link #search}). <em>Defined</em> queues come from the control state.
 * <em>Temporary</em> queues, which clients create, exist only in the data shards, where a {@link TemporaryQueueWalk}
 * finds them. A <em>row</em> is the JSON of one queue.
 */
public final class QueueList {
    private static final int DEFAULT_LIMIT = 100;
    private static final int PARTITIONS_PER_OPERATION = 10;
    private static final int MAX_COMPARED = 200_000;
    private static final Comparator<QueuePath> BY_NAME = Comparator.comparing(
                    (QueuePath path) -> path.tenant().name())
            .thenComparing(path -> path.group().name())
            .thenComparing(path -> path.queue().name());

    private final ControlState state;
    private final AdmissionControl admission;
    private final DataShards shards;

    public QueueList(ControlState state, AdmissionControl admission, DataShards shards) {
        this.state = state;
        this.admission = admission;
        this.shards = shards;
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        String after = request.parameter("after", "/");
        Predicate<QueuePath> wanted = matcher(request, false);
        TemporaryQueueWalk walk = new TemporaryQueueWalk(shards, wanted, limit + 1);
        if (includesTemporary(request, request.parameter("find") != null)) {
            String[] last = after.split("/", 2);
            tenant.homeGroups().values().stream()
                    .filter(group -> group.name().compareTo(last[0]) >= 0)
                    .forEach(group -> walk.add(tenant, group, group.name().equals(last[0]) ? last[1] : ""));
        }
        List<QueuePath> defined = defined(tenant)
                .filter(path -> isAfter(path, after))
                .filter(wanted)
                .limit(limit + 1L)
                .toList();
        withTemporary(request, defined, walk).onSuccess(found -> {
            List<QueuePath> page = found.subList(0, Math.min(limit, found.size()));
            String next = found.size() > limit ? page.get(limit - 1).address() : null;
            charge(request.caller(), operationCount(page) - 1 + walk.operationCount());
            figures(page, walk)
                    .onSuccess(figures -> request.answer(
                            200,
                            () -> new JsonObject()
                                    .put("queues", Views.array(page, path -> listedRow(path, figures)))
                                    .put("next", next)
                                    .put("complete", walk.isComplete())));
        });
    }

    public void search(Request request) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        Predicate<QueuePath> wanted = matcher(request, true);
        TemporaryQueueWalk walk = new TemporaryQueueWalk(shards, wanted, MAX_COMPARED);
        if (includesTemporary(request, true)) {
            state.tenants().values().stream()
                    .filter(this::mayHaveTemporary)
                    .forEach(tenant -> tenant.homeGroups().values().forEach(group -> walk.add(tenant, group, "")));
        }
        List<QueuePath> defined = state.tenants().values().stream()
                .flatMap(QueueList::defined)
                .filter(wanted)
                .toList();
        QueueRanking ranking = new QueueRanking(request, shards, limit);
        boolean comparesAll = ranking.comparesAll();
        withTemporary(request, defined, walk).onSuccess(found -> {
            List<QueuePath> compared = found.subList(0, Math.min(found.size(), comparesAll ? MAX_COMPARED : limit));
            ranking.rank(compared, walk.silentShards())
                    .onFailure(request.ctx()::fail)
                    .onSuccess(rows -> {
                        boolean complete = walk.isComplete()
                                && (!comparesAll || (compared.size() == found.size() && ranking.hasAllStatistics()));
                        int count =
                                request.parameter(QueueActivity.FIELD) == null ? found.size() : ranking.matchCount();
                        request.answer(
                                200,
                                () -> JsonObject.of(
                                        "queues",
                                        new JsonArray(rows),
                                        "count",
                                        count,
                                        "compared",
                                        compared.size(),
                                        "complete",
                                        complete));
                    });
        });
    }

    private boolean includesTemporary(Request request, boolean otherwise) {
        return state.has(FormatFeature.LOCAL_QUEUES)
                && (request.parameter("local") == null ? otherwise : request.isTrue("local"));
    }

    /** Returns whether the tenant may have temporary queues. Most tenants have none, so their groups need no query. */
    private boolean mayHaveTemporary(TenantRecord tenant) {
        return !state.has(FormatFeature.QUOTAS_ACROSS_SHARDS)
                || shards.census(tenant.id())
                        .map(census -> census.counts().localQueues() > 0)
                        .orElse(true);
    }

    private static Future<List<QueuePath>> withTemporary(
            Request request, List<QueuePath> defined, TemporaryQueueWalk walk) {
        return walk.run()
                .compose(local -> request.offLoop(() -> Stream.concat(defined.stream(), local.stream())
                        .sorted(BY_NAME)
                        .toList()))
                .onFailure(request.ctx()::fail);
    }

    /**
     * Returns the filter for the parameter {@code find}. It matches a queue's name or its alias, which is the name that
     * a client gave it.
     */
    private static Predicate<QueuePath> matcher(Request request, boolean withTenant) {
        String find = request.parameter("find", "").toLowerCase(Locale.ROOT);
        return path -> {
            String prefix = (withTenant ? path.tenant().name() + "/" : "")
                    + path.group().name() + "/";
            return Stream.of(path.queue().name(), path.queue().options().get(QueueOption.ALIAS))
                    .anyMatch(name -> (prefix + name).toLowerCase(Locale.ROOT).contains(find));
        };
    }

    /**
     * Returns the rows of the tenant's defined queues and of its first temporary queues, with the extra fields that
     * alerts need.
     */
    public Future<Map<QueuePath, JsonObject>> rows(Request request, TenantRecord tenant, int maxTemporary) {
        TemporaryQueueWalk walk = new TemporaryQueueWalk(shards, path -> true, maxTemporary);
        if (includesTemporary(request, true) && mayHaveTemporary(tenant)) {
            tenant.homeGroups().values().forEach(group -> walk.add(tenant, group, ""));
        }
        return withTemporary(request, defined(tenant).toList(), walk).compose(found -> {
            charge(request.caller(), operationCount(found) - 1 + walk.operationCount());
            return figures(found, walk)
                    .compose(figures -> request.offLoop(() -> {
                        Map<QueuePath, JsonObject> rows = new TreeMap<>(BY_NAME);
                        found.forEach(path -> rows.put(path, withAlertFields(row(path, figures), path, figures)));
                        return rows;
                    }));
        });
    }

    private static JsonObject withAlertFields(JsonObject row, QueuePath path, Map<Long, Report> figures) {
        PartitionStats.allOf(path.parts(), figures).map(PartitionSums::of).ifPresent(sum -> {
            row.put("consumed", sum.details().stats().consumed());
            for (String sign : List.of(QueueDetails.STUCK, QueueDetails.UNATTENDED, QueueDetails.ONLY_DELAYS)) {
                row.put(sign, sum.details().figures().containsKey(sign) ? 1 : 0);
            }
        });
        return row;
    }

    /** Returns the rows of the queues whose backlog grows, among the tenant's first {@code maxCount} defined queues. */
    Future<List<JsonObject>> growing(TenantRecord tenant, int maxCount) {
        List<QueuePath> paths = defined(tenant).limit(maxCount).toList();
        return figures(paths)
                .map(figures -> paths.stream()
                        .map(path -> row(path, figures))
                        .filter(row -> row.containsKey("growing"))
                        .toList());
    }

    /**
     * Takes tokens of a tenant's operations rate for a request that has read many items. The request has already taken
     * one token, and each further queue takes another, as a request for that queue alone would. Operators are not
     * limited.
     */
    public void charge(Caller caller, int furtherQueues) {
        Principal key = caller.tenant();
        if (key != null && furtherQueues > 0) {
            admission.gate(key.tenantId()).chargeOperations(furtherQueues);
        }
    }

    /**
     * Returns the queues' statistics by queue id. It skips the shards that did not respond to the search for temporary
     * queues, so as not to wait for them twice.
     */
    private Future<Map<Long, Report>> figures(List<QueuePath> page, TemporaryQueueWalk walk) {
        return figures(
                page.stream().filter(path -> !walk.isSilent(path.group())).toList());
    }

    private Future<Map<Long, Report>> figures(List<QueuePath> page) {
        return new PartitionStats(shards)
                .available(page.stream()
                        .flatMap(path -> path.parts().stream())
                        .filter(part -> part.queue().ready())
                        .toList());
    }

    private static int operationCount(List<QueuePath> paths) {
        return paths.stream()
                .mapToInt(path -> 1 + path.queue().partitions() / PARTITIONS_PER_OPERATION)
                .sum();
    }

    /** Returns the queue's row with its {@link QueueActivity}. One stuck partition makes the queue stuck. */
    static JsonObject listedRow(QueuePath path, Map<Long, Report> figures) {
        boolean stuck = path.parts().stream()
                .map(part -> figures.get(part.queue().id()))
                .anyMatch(report -> report != null && report.details().figures().containsKey(QueueDetails.STUCK));
        JsonObject row = row(path, figures);
        return row.put(QueueActivity.FIELD, QueueActivity.of(row, stuck).label());
    }

    private static JsonObject row(QueuePath path, Map<Long, Report> figures) {
        JsonObject row = new JsonObject()
                .put("queue", path.address())
                .put("form", path.queue().form().label());
        String alias = path.queue().options().get(QueueOption.ALIAS);
        if (!alias.isEmpty()) {
            row.put("alias", alias);
        }
        if (LocalQueueIds.isLocal(path.queue().id())) {
            row.put("local", true);
        }
        row.put("status", path.queue().options().get(QueueOption.PAUSED) ? "paused" : "ready");
        if (path.queue().partitions() > 1 && path.queue().ready()) {
            return PartitionViews.sums(row.put("partitions", path.queue().partitions()), path.parts(), figures);
        }
        Report stats = figures.get(path.queue().id());
        if (stats == null) {
            return row.put("status", path.queue().ready() ? "unavailable" : "pending");
        }
        return Views.figures(row, path.queue(), stats);
    }

    private static Stream<QueuePath> defined(TenantRecord tenant) {
        return tenant.homeGroups().values().stream()
                .flatMap(group -> group.queues().values().stream().map(queue -> new QueuePath(tenant, group, queue)));
    }

    /** Returns whether the queue follows the address in the order of the list: by group, then by queue. */
    private static boolean isAfter(QueuePath path, String address) {
        int slash = address.indexOf('/');
        int byGroup = path.group().name().compareTo(address.substring(0, slash));
        return byGroup > 0 || (byGroup == 0 && path.queue().name().compareTo(address.substring(slash + 1)) > 0);
    }
}
