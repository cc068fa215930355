package io.sluice.tenantmanager.rest.request;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request of the admin API. It gives handlers the caller, the parameters and the body, and sends the response. */
public record Request(RoutingContext ctx) {
    private static final String WARNINGS = "warnings";
    private static final int MAX_QUEUE_WARNINGS = 20;

    public Caller caller() {
        return Caller.of(ctx);
    }

    public Requester requester() {
        return new Requester(caller().tenant(), remoteAddress(), isTrue("force"), caller().name());
    }

    /** Returns a path parameter, which the route guarantees to exist. */
    public String path(String name) {
        String value = ctx.pathParam(name);
        if (value == null) {
            throw new IllegalStateException("no path parameter " + name);
        }
        return value;
    }

    /**
     * Returns the tenant that the path names.
     *
     * @throws Declined if there is none
     */
    public TenantRecord tenant(ControlState state) {
        String name = path("tenant");
        TenantRecord tenant = state.tenant(name);
        if (tenant == null) {
            throw Declined.notFound("there is no tenant '" + name + "'");
        }
        return tenant;
    }

    /**
     * Returns the queue group that the path names.
     *
     * @throws Declined if there is none
     */
    public GroupRecord group(TenantRecord tenant) {
        GroupRecord group = tenant.group(path("group"));
        if (group == null) {
            throw Declined.notFound("tenant '" + tenant.name() + "' has no group '" + path("group") + "'");
        }
        return group;
    }

    public @Nullable String parameter(String name) {
        return ctx.queryParams().get(name);
    }

    public String parameter(String name, String otherwise) {
        String value = parameter(name);
        return value == null ? otherwise : value;
    }

    public int intParameter(String name, int otherwise) {
        return (int) longParameter(name, otherwise);
    }

    public long longParameter(String name, long otherwise) {
        String value = parameter(name);
        try {
            return value == null ? otherwise : Long.parseLong(value);
        } catch (NumberFormatException e) {
            // The schema also accepts 1e3 as a whole number, and has no maximum.
            throw Declined.invalid(name, "must be a whole number below 2^63, is " + value);
        }
    }

    public boolean isTrue(String name) {
        return "true".equals(parameter(name));
    }

    public boolean dryRun() {
        return isTrue("dryRun");
    }

    /** Returns whether the client prefers not to wait for the confirmation of the data shards (RFC 7240). */
    boolean asynchronous() {
        String prefer = ctx.request().getHeader("Prefer");
        return prefer != null && prefer.contains("respond-async");
    }

    public JsonObject body() {
        return ctx.body().asJsonObject();
    }

    String remoteAddress() {
        return ctx.request().remoteAddress() == null
                ? ""
                : ctx.request().remoteAddress().hostAddress();
    }

    /**
     * Sets the header {@code Age}, which states for how many seconds this node's copy of the control state may have
     * been out of date. An age of 0 sets no header.
     */
    public void age(long ageMs) {
        if (ageMs > 0) {
            ctx.response().putHeader("Age", String.valueOf(ageMs / 1_000));
        }
    }

    /** Runs a long task on a worker thread, such as reading a body with thousands of queues. */
    public <T> Future<T> offLoop(Callable<T> task) {
        return ctx.vertx().executeBlocking(task, false);
    }

    /** Runs a handler off the event loop. It may throw {@link Declined}. */
    public void handle(Consumer<Request> handler) {
        offLoop(Executors.callable(() -> handler.accept(this))).onFailure(this::fail);
    }

    /**
     * Builds the response off the event loop, and sends it. The future completes once the response is written to the
     * socket, or the socket is closed.
     */
    public Future<Void> answer(int status, Supplier<JsonObject> body) {
        return offLoop(() -> encoded(body.get())).onFailure(this::fail).compose(bytes -> answer(status, bytes));
    }

    public void answer(int status, JsonObject body) {
        answer(status, encoded(body));
    }

    /** Adds a sentence to the field {@code warnings} of the response, also in a dry run. Call it before responding. */
    public void warn(String warning) {
        ctx.put(WARNINGS, ctx.get(WARNINGS, new JsonArray()).add(warning));
    }

    /**
     * Warns that the request has a setting without effect, and reports it to the tenant if the request succeeds.
     *
     * @param setting null does nothing
     * @param queue the address of the queue that the setting concerns, or empty
     */
    public void reportIgnored(@Nullable IgnoredSetting setting, String queue) {
        if (setting == null) {
            return;
        }
        PendingReports.addTo(this, setting, queue);
        if (queue.isEmpty()) {
            warn(setting.warning());
        } else {
            warnOfQueue(queue, setting.warning());
        }
    }

    /** Like {@link #reportIgnored}, with a warning that is more specific than the table's. */
    public void warn(String warning, @Nullable IgnoredSetting setting) {
        warn(warning);
        if (setting != null) {
            PendingReports.addTo(this, setting, "");
        }
    }

    /** Like {@link #warn(String)}, but limits the warnings, since one request can have thousands of queues. */
    void warnOfQueue(String address, String warning) {
        int earlier = ctx.get(WARNINGS, new JsonArray()).size();
        if (earlier < MAX_QUEUE_WARNINGS) {
            warn("queue " + address + ": " + warning);
        } else if (earlier == MAX_QUEUE_WARNINGS) {
            warn("further queues have warnings too: correct these, and repeat the request as a dry run");
        }
    }

    private Buffer encoded(JsonObject body) {
        JsonArray warnings = ctx.get(WARNINGS);
        if (warnings != null) {
            body.put(WARNINGS, warnings);
        }
        if (!caller().isOperator()) {
            Views.hidePlacement(body);
        }
        return body.toBuffer();
    }

    /**
     * Sends encoded JSON as it is. Unlike the other overloads, it does not remove shard numbers for a tenant, so the
     * body must contain nothing that the caller may not see.
     */
    public Future<Void> answer(int status, Buffer body) {
        // A secret that is shown only once must not stay in a cache.
        ctx.response().putHeader("Cache-Control", "no-store");
        return Responses.end(ctx, status, "application/json", body);
    }

    public void refuse(Problem problem) {
        problem.send(ctx);
    }

    /** Responds that the group's shard is unavailable. */
    public void shardFailed(GroupRecord group, Throwable failure) {
        refuse(Problem.of(requester().shardUnavailable(group, failure)));
    }

    /** Responds with the problem of a {@link Declined}; the router handles any other failure. */
    public void fail(Throwable failure) {
        if (failure instanceof Declined declined) {
            refuse(declined.problem);
        } else {
            ctx.fail(failure);
        }
    }
}
