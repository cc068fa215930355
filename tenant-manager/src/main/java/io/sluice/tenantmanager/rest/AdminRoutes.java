package io.sluice.tenantmanager.rest;

import io.sluice.metrics.IgnoredSettings;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.backup.Backups;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.lag.ConsumerLags;
import io.sluice.tenantmanager.lists.ConnectionList;
import io.sluice.tenantmanager.lists.EventList;
import io.sluice.tenantmanager.lists.GroupMemberList;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.lists.IgnoredSettingList;
import io.sluice.tenantmanager.lists.LinkList;
import io.sluice.tenantmanager.lists.TraceList;
import io.sluice.tenantmanager.lists.VersionList;
import io.sluice.tenantmanager.rest.access.OperationAccess;
import io.sluice.tenantmanager.rest.access.RoleAccess;
import io.sluice.tenantmanager.rest.cluster.BackupHandlers;
import io.sluice.tenantmanager.rest.cluster.CertificateHandlers;
import io.sluice.tenantmanager.rest.cluster.EncryptionHandlers;
import io.sluice.tenantmanager.rest.cluster.NodeHandlers;
import io.sluice.tenantmanager.rest.cluster.OperatorHandlers;
import io.sluice.tenantmanager.rest.cluster.PlacementHandlers;
import io.sluice.tenantmanager.rest.cluster.RebalanceHandlers;
import io.sluice.tenantmanager.rest.cluster.VersionHandlers;
import io.sluice.tenantmanager.rest.identity.IdentityHandlers;
import io.sluice.tenantmanager.rest.identity.KeyHandlers;
import io.sluice.tenantmanager.rest.monitoring.ConnectionHandlers;
import io.sluice.tenantmanager.rest.monitoring.EventHandlers;
import io.sluice.tenantmanager.rest.monitoring.IgnoredSettingHandler;
import io.sluice.tenantmanager.rest.monitoring.OverviewHandlers;
import io.sluice.tenantmanager.rest.monitoring.TenantMetrics;
import io.sluice.tenantmanager.rest.monitoring.UsageHandlers;
import io.sluice.tenantmanager.rest.queues.ClientStateHandlers;
import io.sluice.tenantmanager.rest.queues.ConsumerGroupHandler;
import io.sluice.tenantmanager.rest.queues.DecisionHandlers;
import io.sluice.tenantmanager.rest.queues.DeletionHandlers;
import io.sluice.tenantmanager.rest.queues.FailureHandlers;
import io.sluice.tenantmanager.rest.queues.GroupHandlers;
import io.sluice.tenantmanager.rest.queues.MessageHandlers;
import io.sluice.tenantmanager.rest.queues.OffsetResetHandler;
import io.sluice.tenantmanager.rest.queues.QueueInsights;
import io.sluice.tenantmanager.rest.queues.RedriveHandlers;
import io.sluice.tenantmanager.rest.queues.RouteHandler;
import io.sluice.tenantmanager.rest.queues.RoutingHandlers;
import io.sluice.tenantmanager.rest.queues.ScheduleHandler;
import io.sluice.tenantmanager.rest.queues.SubscriptionHandlers;
import io.sluice.tenantmanager.rest.queues.TemporaryQueueDeletion;
import io.sluice.tenantmanager.rest.queues.TraceHandlers;
import io.sluice.tenantmanager.rest.queues.TransactionHandlers;
import io.sluice.tenantmanager.rest.rabbit.ManagementSettings;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.GrowingBacklogs;
import io.sluice.tenantmanager.rest.request.PendingReports;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueueList;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.shares.ShareHandlers;
import io.sluice.tenantmanager.rest.tenants.ExpiryHandlers;
import io.sluice.tenantmanager.rest.tenants.OffboardingHandlers;
import io.sluice.tenantmanager.rest.tenants.TenantAudit;
import io.sluice.tenantmanager.rest.tenants.TenantHandlers;
import io.sluice.tenantmanager.rest.tenants.TransferHandlers;
import io.sluice.tenantmanager.rest.validation.Failures;
import io.sluice.tenantmanager.rest.validation.QueryCheck;
import io.sluice.tenantmanager.rest.validation.UnsetCollections;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.RedriveArrivals;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.sluice.tenantmanager.transfer.TenantTransfers;
import io.sluice.tenantmanager.usage.UsageRecords;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.openapi.router.OpenAPIRoute;
import io.vertx.ext.web.openapi.router.RouterBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the router of the admin API, the REST API under {@code /v1/}. It maps each operation id of the OpenAPI
 * description to a handler.
 *
 * <p>Each request is first authenticated, and counted against its tenant's operations rate and memory. Then its body is
 * read and validated against the description, its permission is checked, and its handler runs on a worker thread.
 */
public final class AdminRoutes {
    private AdminRoutes() {}

    /** The services that the handlers use, apart from the control shard. */
    public record Services(
            AdmissionControl admission,
            Samples samples,
            TenantTransfers transfers,
            UsageRecords usage,
            ConnectionList connections,
            EventList events,
            IgnoredSettingList ignoredSettings,
            TraceList traces,
            LinkList links,
            GroupMemberList groupMembers,
            VersionList versions,
            HeapList heap,
            Backups backups,
            ChangeRequests changes,
            BodyMemory pages) {}

    /**
     * Builds the routes for paths under {@code /v1/}.
     *
     * @param beforeBody called in this order for each request before its body is read, {@code Access} first
     */
    public static Router create(
            AdminDescription description,
            TenantManagerEnvironment parts,
            ControlService control,
            Services services,
            List<Handler<RoutingContext>> beforeBody,
            AdminSettings settings) {
        Vertx vertx = parts.vertx();
        DataShards shards = parts.shards();
        ClusterView cluster = parts.cluster();
        AdmissionControl admission = services.admission();
        ChangeResponder changes = new ChangeResponder(services.changes());
        TenantHandlers tenants = new TenantHandlers(control, changes, admission, services.heap(), shards, cluster);
        GroupHandlers groups = new GroupHandlers(control.state(), changes, shards);
        OperatorHandlers operator = new OperatorHandlers(control.state(), changes, cluster);
        Map<String, Consumer<Request>> handlers = new LinkedHashMap<>();
        addTenants(handlers, tenants);
        addKeys(handlers, new KeyHandlers(control.state(), changes, control.secrets()));
        addGroups(handlers, groups);
        var policySettings = new ManagementSettings(parts.meters().events().ignoredSettings());
        new RoutingHandlers(control.state(), changes, shards, policySettings).addTo(handlers);
        new MessageHandlers(vertx, control, admission, shards, services.pages()).addTo(handlers);
        new ScheduleHandler(control.state(), changes, shards, admission).addTo(handlers);
        addShardState(handlers, control, changes, shards);
        RedriveArrivals arrivals = new RedriveArrivals(vertx, control.state(), shards);
        addRedrives(handlers, new RedriveHandlers(control.state(), changes, new Redrives(shards), arrivals));
        new FailureHandlers(control, changes, admission, arrivals, services.pages()).addTo(handlers);

        NodeHandlers nodes = new NodeHandlers(control.state(), changes, cluster);
        addOperator(
                handlers, operator, nodes, new PlacementHandlers(control.state(), changes, nodes, control::staleMs));
        handlers.put("revokeCertificate", new CertificateHandlers(control.state(), changes, cluster)::revoke);
        new RebalanceHandlers(control.state(), changes, cluster, shards).addTo(handlers);
        VersionHandlers versions = new VersionHandlers(control.state(), changes, services.versions());
        handlers.put("getVersion", versions::show);
        handlers.put("raiseVersion", versions::raise);
        addMonitoring(handlers, control.state(), changes, services, parts);
        addConnections(handlers, new ConnectionHandlers(control.state(), changes, services.connections()));
        handlers.put("listTenantAudit", new TenantAudit(control.state())::list);
        new UsageHandlers(control, services.usage()).addTo(handlers);
        new IdentityHandlers(control, changes).addTo(handlers);
        new ShareHandlers(control.state(), changes, shards, services.links()).addTo(handlers);
        new BackupHandlers(control.state(), changes, services.backups()).addTo(handlers);
        new EncryptionHandlers(control, changes, settings.secretBesideData()).addTo(handlers);
        IgnoredSettings reports = parts.meters().events().ignoredSettings();
        Consumer<Request> age = request -> request.age(control.staleMs());
        Consumer<Request> prepare = age.andThen(new PendingReports(reports)::enable);
        handlers.replaceAll((operation, handler) -> prepare.andThen(handler));
        Failures failures = new Failures(settings.maxBodyBytes(), description.json());
        Router routes = contractRouter(vertx, description, handlers);
        return router(vertx, description.text(), routes, failures, beforeBody, settings.maxBodyBytes());
    }

    private static void addTenants(Map<String, Consumer<Request>> handlers, TenantHandlers tenants) {
        handlers.put("getTenant", tenants::get);
        handlers.put("putTenant", tenants::put);
        handlers.put("getDefinition", tenants::definition);
        handlers.put("putDefinition", tenants::putDefinition);
        handlers.put("patchTenant", tenants::patch);
        handlers.put("patchLimitRules", tenants::patchLimitRules);
        handlers.put("suspendTenant", tenants::suspend);
        handlers.put("resumeTenant", tenants::resume);
        handlers.put("getUsage", tenants::usage);
    }

    private static void addMonitoring(
            Map<String, Consumer<Request>> handlers,
            ControlState state,
            ChangeResponder changes,
            Services services,
            TenantManagerEnvironment parts) {
        QueueList queues = new QueueList(state, services.admission(), parts.shards());
        handlers.put("listAllQueues", queues::list);
        handlers.put("findRoute", new RouteHandler(state, services.admission(), parts.shards())::route);
        QueueInsights insights = new QueueInsights(state, parts.shards());
        handlers.put("getQueueHistory", insights::history);
        handlers.put("listQueueBindings", insights::bindings);
        handlers.put("searchQueues", queues::search);
        ConsumerLags lags = new ConsumerLags(state, parts.shards());
        handlers.put("listConsumerGroups", new ConsumerGroupHandler(lags, queues, services.groupMembers())::list);
        handlers.put("resetOffsets", new OffsetResetHandler(lags, changes, queues)::reset);
        OverviewHandlers now =
                new OverviewHandlers(state, services.samples(), parts.cluster(), new GrowingBacklogs(state, queues));
        handlers.put("listTenants", now::listTenants);
        new TransferHandlers(state, services.transfers()).addTo(handlers);
        handlers.put(
                "getHeap",
                request -> services.heap()
                        .ofNodes()
                        .onSuccess(nodes -> request.answer(200, nodes))
                        .onFailure(request::fail));
        handlers.put(
                "getTenantMetrics",
                new TenantMetrics(state, services.samples(), queues, parts.shards(), services.links())::scrape);
        EventHandlers events = new EventHandlers(state, services.events());
        handlers.put("listAllEvents", events::listAll);
        handlers.put("listEvents", events::list);
        handlers.put("listIgnoredSettings", new IgnoredSettingHandler(state, services.ignoredSettings())::list);
        handlers.put("getNow", now::now);
        handlers.put("getTenantNow", now::tenant);
        handlers.put("getHistory", now::history);
        handlers.put("traceMessage", new TraceHandlers(state, services.traces())::trace);
    }

    private static void addKeys(Map<String, Consumer<Request>> handlers, KeyHandlers keys) {
        handlers.put("listKeys", keys::list);
        handlers.put("makeKey", keys::make);
        handlers.put("listDeviceKeys", keys::listDevices);
        handlers.put("makeDeviceKeys", keys::makeDevices);
        handlers.put("revokeKey", keys::revoke);
        handlers.put("rotateKey", keys::rotate);
        handlers.put("endSecret", keys::endSecret);
    }

    private static void addGroups(Map<String, Consumer<Request>> handlers, GroupHandlers groups) {
        handlers.put("listGroups", groups::list);
        handlers.put("getGroup", groups::get);
        handlers.put("putGroup", groups::put);
        handlers.put("patchGroup", groups::patch);
        handlers.put("moveGroup", groups::move);
        handlers.put("listQueues", groups::listQueues);
        handlers.put("getQueue", groups::getQueue);
        handlers.put("putQueue", groups::putQueue);
        handlers.put("patchQueue", groups::patchQueue);
        handlers.put("purgeQueue", groups::purge);
    }

    private static void addRedrives(Map<String, Consumer<Request>> handlers, RedriveHandlers redrives) {
        handlers.put("redrive", redrives::redrive);
        handlers.put("stopRedrive", redrives::stop);
        handlers.put("discardMessages", redrives::discard);
    }

    private static void addConnections(Map<String, Consumer<Request>> handlers, ConnectionHandlers connections) {
        handlers.put("listAllConnections", connections::listAll);
        handlers.put("listConnections", connections::list);
        handlers.put("closeConnection", connections::close);
    }

    private static void addOperator(
            Map<String, Consumer<Request>> handlers,
            OperatorHandlers operator,
            NodeHandlers nodes,
            PlacementHandlers placements) {
        handlers.put("listPlans", operator::listPlans);
        handlers.put("getPlan", operator::getPlan);
        handlers.put("putPlan", operator::putPlan);
        handlers.put("listPending", operator::pending);
        handlers.put("getCluster", operator::cluster);
        handlers.put("addNode", nodes::add);
        handlers.put("addShard", nodes::addShard);
        handlers.put("removeNode", nodes::remove);
        handlers.put("getPlacement", placements::get);
        handlers.put("putPlacement", placements::put);
        handlers.put("setShardRole", placements::setRole);
        handlers.put("listAudit", operator::audit);
    }

    private static Router router(
            Vertx vertx,
            Buffer description,
            Router operations,
            Failures failures,
            List<Handler<RoutingContext>> beforeBody,
            int maxBodyBytes) {
        Router router = Router.router(vertx);
        // The server leaves out the body.
        router.head("/v1/*")
                .handler(ctx -> ctx.reroute(HttpMethod.GET, ctx.request().uri()));
        router.get("/v1/openapi.yaml")
                .handler(ctx -> ctx.response()
                        .putHeader("Content-Type", "application/yaml")
                        .end(description));
        beforeBody.forEach(router.route("/v1/*")::handler);
        router.route("/v1/*").handler(ctx -> {
            // Decodes the query, or refuses the request. The validator of the description would fail on it.
            ctx.queryParams();
            ctx.next();
        });
        router.route("/v1/*").handler(AdminRoutes::leaveFormsUndecoded);
        router.route("/v1/*")
                .handler(TransferHandlers.exceptArchives(
                        BodyHandler.create(false).setBodyLimit(maxBodyBytes)));
        router.route("/*").subRouter(operations);
        router.route().failureHandler(failures);
        // Without a handler Vert.x logs each of these as an error.
        router.errorHandler(400, Problem.BROKEN_ESCAPE::send);
        router.errorHandler(
                404,
                ctx -> Problem.notFound(
                                "there is no route " + ctx.request().path() + "; GET /v1/openapi.yaml lists the routes")
                        .send(ctx));
        router.errorHandler(
                405,
                ctx -> new Problem(
                                405,
                                "NOT_ALLOWED",
                                "Method not allowed",
                                "",
                                ctx.request().method() + " is not supported at "
                                        + ctx.request().path() + "; GET /v1/openapi.yaml lists the routes")
                        .send(ctx));
        return router;
    }

    /**
     * Relabels the body of an HTML form as binary data, so that it is refused like any other body that is not JSON.
     * Otherwise Vert.x would decode the form, in direct memory that counts towards no tenant's limit.
     */
    private static void leaveFormsUndecoded(RoutingContext ctx) {
        String type = ctx.request().getHeader("Content-Type");
        if (type != null && type.toLowerCase(Locale.ROOT).matches("(multipart/|application/x-www-form-).*")) {
            ctx.request().headers().set("Content-Type", "application/octet-stream");
        }
        ctx.next();
    }

    private static Router contractRouter(
            Vertx vertx, AdminDescription description, Map<String, Consumer<Request>> handlers) {
        RouterBuilder builder = RouterBuilder.create(vertx, description.contract(), LiteralParameters::extract);
        for (OpenAPIRoute route : builder.getRoutes()) {
            String operation = route.getOperation().getOperationId();
            Consumer<Request> handler = handlers.get(operation);
            if (handler == null) {
                throw new IllegalStateException("no handler for operation " + operation);
            }
            route.setDoValidation(!operation.equals(TransferHandlers.IMPORT));
            QueryCheck query = new QueryCheck(route.getOperation());
            Consumer<Request> removeNulls = new UnsetCollections(description.json(), route.getOperation())::removeFrom;
            Consumer<Request> completeHandler = removeNulls.andThen(handler);
            OperationAccess access = OperationAccess.of(route.getOperation());
            RoleAccess role = RoleAccess.of(route.getOperation());
            route.addHandler(ctx -> refuseOr(ctx, role.check(new Request(ctx)), ctx::next))
                    .addHandler(ctx -> refuseOr(ctx, access.check(ctx), ctx::next))
                    .addHandler(ctx -> refuseOr(ctx, query.check(ctx), () -> new Request(ctx).handle(completeHandler)));
        }
        return builder.createRouter();
    }

    private static void refuseOr(RoutingContext ctx, @Nullable Problem problem, Runnable otherwise) {
        if (problem == null) {
            otherwise.run();
        } else {
            problem.send(ctx);
        }
    }

    /** Adds the handlers that read or change state in the data shards. */
    private static void addShardState(
            Map<String, Consumer<Request>> handlers,
            ControlService control,
            ChangeResponder changes,
            DataShards shards) {
        ControlState state = control.state();
        SubscriptionHandlers subscriptions = new SubscriptionHandlers(state, changes, shards);
        handlers.put("listSubscriptions", subscriptions::list);
        handlers.put("patchSubscription", subscriptions::patch);
        handlers.put("purgeSubscription", subscriptions::purge);
        handlers.put("putSubscriptionMode", subscriptions::putMode);
        handlers.put("seekSubscription", subscriptions::seek);
        new ExpiryHandlers(state, changes, shards).addTo(handlers);
        new TransactionHandlers(state, changes, shards).addTo(handlers);
        new DecisionHandlers(state, changes, shards).addTo(handlers);
        new OffboardingHandlers(control, changes, shards).addTo(handlers);
        new DeletionHandlers(control, changes, shards).addTo(handlers);
        ClientStateHandlers clientState = new ClientStateHandlers(state, changes, shards);
        handlers.put("listPresences", clientState::listSessionStates);
        handlers.put("deletePresence", clientState::deleteSessionState);
        handlers.put("listLocalQueues", clientState::listQueues);
        handlers.put(
                "deleteLocalQueue",
                new TemporaryQueueDeletion(control, changes, shards, clientState::deleteQueue)::delete);
        handlers.put("purgeLocalQueue", clientState::purgeQueue);
    }
}
