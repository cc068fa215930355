package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import io.sluice.tenantmanager.balance.NodeSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/**
 * Handles the operator's requests for plans (named sets of limits for tenants), the cluster's status, the audit log,
 * and the <em>pending</em> changes: those that the control shard has accepted, but that data shards have not confirmed
 * yet.
 */
public final class OperatorHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterView cluster;

    public OperatorHandlers(ControlState state, ChangeResponder changes, ClusterView cluster) {
        this.state = state;
        this.changes = changes;
        this.cluster = cluster;
    }

    public void listPlans(Request request) {
        request.answer(200, Pages.byName(request, "plans", state.plans(), Views::plan));
    }

    public void getPlan(Request request) {
        Plan plan = state.plan(request.path("plan"));
        if (plan == null) {
            request.refuse(Problem.notFound("there is no plan '" + request.path("plan") + "'"));
        } else {
            request.answer(200, Views.plan(plan));
        }
    }

    public void putPlan(Request request) {
        String name = request.path("plan");
        ControlCommand command = new ControlCommand.PutPlan(
                name, new RequestReader(new KeyMaterial()).limits(request.body(), request.isTrue("replace")));
        changes.run(request, command, done -> {
            Plan plan = state.plan(name);
            return plan == null ? new JsonObject() : Views.plan(plan);
        });
    }

    public void pending(Request request) {
        String tenant = request.parameter("tenant");
        int limit = request.intParameter("limit", 100);
        JsonArray items = new JsonArray();
        int count = 0;
        for (Map.Entry<String, PlacementTask> each : state.placements().tasks().entrySet()) {
            if ((tenant == null || each.getKey().equals(tenant)) && count++ < limit) {
                PlacementTask task = each.getValue();
                items.add(new JsonObject()
                        .put("tenant", each.getKey())
                        .put("what", task.describe())
                        .put("shard", task.nextShard())
                        .put("since", Views.time(task.sinceMs())));
            }
        }
        for (ShardTask task : state.tasks().values()) {
            if (tenant == null || task.tenant().equals(tenant)) {
                count++;
                if (items.size() < limit) {
                    items.add(Views.task(task));
                }
            }
        }
        request.answer(200, new JsonObject().put("pending", items).put("count", count));
    }

    public void cluster(Request request) {
        NodeSurvey survey = new NodeSurvey(state, cluster);
        Zones zones = survey.zones();
        JsonObject view = new JsonObject()
                .put(
                        "nodes",
                        Views.array(
                                cluster.nodes(),
                                node -> nodeWithLoad(node)
                                        .put("zone", zones.of(node.id()))
                                        .put("version", cluster.version(node.id()))
                                        .put("clockOffsetMs", cluster.clockOffsetMs(node.id()))))
                .put("shards", Views.array(cluster.shards(), this::shardWithLoad))
                .put("changing", new JsonArray(state.cluster().changing()))
                .put(
                        "zoneRisk",
                        survey.finding()
                                .map(found -> found.title() + ". " + found.detail())
                                .orElse(""))
                .put("timeProvisional", cluster.isTimeProvisional())
                .put("leaving", state.cluster().leaving())
                .put("adminTokens", AdminTokenViews.of(cluster));
        request.answer(200, CertificateHandlers.addTo(view, state, cluster));
    }

    private JsonObject nodeWithLoad(ClusterView.Node node) {
        ClusterView.Load load = cluster.load(node.id());
        if (load == null) {
            return node(node);
        }
        return node(node)
                .put("heapBytes", load.heapBytes())
                .put("maxHeapBytes", load.maxHeapBytes())
                .put("appendP99Ms", load.appendP99Ms() < 0 ? null : load.appendP99Ms());
    }

    private JsonObject shardWithLoad(ClusterView.Shard shard) {
        ClusterView.Load load = cluster.load(shard.leader());
        JsonObject view = shard(shard);
        for (int number = 0; number < state.cluster().replicas().size(); number++) {
            if (ClusterMap.log(number).equals(shard.name())) {
                Placements.Assignment use = state.placements().of(number);
                view.put("role", use.role().label()).put("tenant", use.tenant());
            }
        }
        return view.put("busy", load == null ? null : load.busy().get(shard.name()));
    }

    public static JsonObject node(ClusterView.Node node) {
        return new JsonObject()
                .put("id", node.id())
                .put("tcp", node.tcp())
                .put("http", node.http())
                .put("ws", node.ws())
                .put("alive", node.alive())
                .put("ailments", new JsonArray(node.ailments()))
                .put("freeDiskBytes", node.freeDiskBytes() < 0 ? null : node.freeDiskBytes());
    }

    public static JsonObject shard(ClusterView.Shard shard) {
        return new JsonObject()
                .put("name", shard.name())
                .put("leader", shard.leader())
                .put("diskBytes", shard.diskBytes())
                .put(
                        "replicas",
                        Views.array(
                                shard.replicas(),
                                replica -> new JsonObject()
                                        .put("node", replica.node())
                                        .put("role", replica.role())
                                        .put("appliedIndex", replica.appliedIndex())
                                        .put("lagEntries", replica.lagEntries())));
    }

    public void audit(Request request) {
        request.answer(200, Pages.bySequence(request, "audit", state.audit(), this::auditView));
    }

    private JsonObject auditView(AuditRecord record) {
        String name = record.tenant();
        JsonObject view = Views.audit(record);
        return record.isAbout(name) && state.tenant(name) != null ? view.put("tenant", name) : view;
    }
}
