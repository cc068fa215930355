package io.sluice.tenantmanager.rest.request;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.tenantmanager.api.Principal;

/**
 * Reports the ignored settings of HTTP requests to their tenants. A report is made only once its request has succeeded,
 * and not for a dry run.
 */
public record PendingReports(IgnoredSettings reports) {
    private static final String KEY = "sluice.reports";
    /** Stands in a report for the name of an API key. */
    private static final String OPERATOR = "(operator)";

    /** Lets the request's handler call {@link Request#reportIgnored}. */
    public void enable(Request request) {
        request.ctx().put(KEY, this);
    }

    /** Like {@link #add}, for the tenant in the path of a request for which reports are enabled. */
    static void addTo(Request request, IgnoredSetting setting, String queue) {
        if (request.ctx().get(KEY) instanceof PendingReports pending) {
            pending.add(request, request.path("tenant"), setting, queue);
        }
    }

    /** Reports the setting when the request succeeds. Call it before responding. */
    public void add(Request request, String tenant, IgnoredSetting setting, String queue) {
        // RabbitMQ's management API has no dry run.
        if (request.dryRun() && !request.ctx().normalizedPath().startsWith("/api/")) {
            return;
        }
        Principal key = request.caller().tenant();
        IgnoredSettings.Client client = key == null
                ? new IgnoredSettings.Client(tenant, OPERATOR, /* name= */ "", /* address= */ "")
                : new IgnoredSettings.Client(tenant, key.keyName(), /* name= */ "", request.remoteAddress());
        request.ctx().addHeadersEndHandler(end -> {
            if (request.ctx().response().getStatusCode() < 300) {
                reports.report(setting, client, queue);
            }
        });
    }
}
