package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.RabbitServer;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves a part of RabbitMQ's management API under {@code /api/}, so that autoscalers, monitors and frameworks written
 * for RabbitMQ work with a tenant's API key. Authentication, limits and the format of errors are those of Sluice's own
 * admin API. Safe for any thread.
 */
public final class ManagementRoutes {
    private static final String ALL = "/api/*";
    private static final String POLICY = "/api/policies/:vhost/:name";

    private final ControlState state;
    private final ClusterView cluster;
    private final ManagedQueues queues;
    private final ManagedPolicies policies;
    private final ManagementSettings settings;

    public ManagementRoutes(
            ControlService control, TenantManagerEnvironment parts, Admission admission, ChangeRequests changes) {
        this.state = control.state();
        this.cluster = parts.cluster();
        this.queues = new ManagedQueues(parts.shards(), admission);
        this.settings = new ManagementSettings(parts.meters().events().ignoredSettings());
        this.policies = new ManagedPolicies(parts.shards(), new ChangeResponder(changes), settings);
    }

    /**
     * Adds the routes to the router of the admin API.
     *
     * @param beforeBody the same handlers as for the admin API
     */
    public Router addTo(Router router, List<Handler<RoutingContext>> beforeBody, int maxBodyBytes) {
        router.route(ALL).handler(ManagementRoutes::prepare);
        beforeBody.forEach(router.route(ALL)::handler);
        router.route(ALL).handler(BodyHandler.create(false).setBodyLimit(maxBodyBytes));
        serve(router.get("/api/overview"), call -> call.answer(overview()));
        serve(router.get("/api/feature-flags"), call -> call.answer(featureFlags()));
        serve(router.get("/api/health/checks/alarms"), this::alarms);
        serve(router.get("/api/aliveness-test/:vhost"), queues::probe);
        serve(router.get("/api/queues"), queues::list);
        serve(router.get("/api/queues/:vhost"), queues::list);
        serve(router.get("/api/queues/:vhost/:name"), queues::get);
        serve(router.get("/api/policies/:vhost"), policies::list);
        serve(router.get(POLICY), policies::get);
        serve(router.put(POLICY), policies::put);
        serve(router.delete(POLICY), policies::delete);
        router.route(ALL)
                .handler(Problem.notFound("Sluice serves only a part of RabbitMQ's management API, and not this"
                        + " request: use the admin API, which GET /v1/openapi.yaml describes")::send);
        return router;
    }

    private static void prepare(RoutingContext ctx) {
        // RabbitMQ reads every body as JSON. Vert.x would also decode a form in memory that counts towards no tenant's
        // limit.
        ctx.request().headers().set("Content-Type", "application/json");
        // .NET sends its password only after this challenge.
        ctx.addHeadersEndHandler(end -> {
            if (ctx.response().getStatusCode() == 401) {
                ctx.response().putHeader("WWW-Authenticate", "Basic realm=\"RabbitMQ Management\"");
            }
        });
        ctx.next();
    }

    private void serve(Route route, Function<ManagementCall, Future<?>> handler) {
        route.handler(ctx -> {
            Request request = new Request(ctx);
            request.offLoop(() -> {
                        ManagementCall call = ManagementCall.of(request, state);
                        settings.checkParameters(call);
                        return handler.apply(call);
                    })
                    .compose(answered -> answered)
                    .onFailure(request::fail);
        });
    }

    private static JsonObject overview() {
        return new JsonObject()
                .put("product_name", "Sluice")
                .put("rabbitmq_version", RabbitServer.VERSION)
                .put("management_version", RabbitServer.VERSION)
                .put("disable_stats", false);
    }

    private static List<JsonObject> featureFlags() {
        return Stream.of("quorum_queue", "stream_queue")
                .map(name -> JsonObject.of("name", name, "state", "enabled"))
                .toList();
    }

    private Future<?> alarms(ManagementCall call) {
        if (cluster.nodes().stream().noneMatch(ClusterView.Node::diskShort)) {
            return call.answer(JsonObject.of("status", "ok"));
        }
        return call.request()
                .answer(503, () -> JsonObject.of("status", "failed", "reason", "a node is short of disk space"));
    }
}
