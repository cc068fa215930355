package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Times;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Responses;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.usage.UsageQuery;
import io.sluice.tenantmanager.usage.UsageRecords;
import io.sluice.tenantmanager.usage.UsageReport;
import io.sluice.tenantmanager.usage.UsageUnavailable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Handles the requests for usage reports of one tenant or of all tenants, as JSON or CSV. A report sums the hourly
 * {@link UsageRecords} of messages, stored bytes and connections, for billing.
 */
public final class UsageHandlers {
    /** The maximum number of reports in progress for one tenant, and for all operators together. */
    private static final int MAX_OPEN = 4;

    private final ControlService control;
    private final UsageRecords records;
    private final Map<String, Integer> open = new ConcurrentHashMap<>();

    public UsageHandlers(ControlService control, UsageRecords records) {
        this.control = control;
        this.records = records;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listAllUsageRecords", request -> list(request, 0));
        handlers.put(
                "listUsageRecords",
                request -> list(request, request.tenant(control.state()).id()));
    }

    private void list(Request request, long tenantId) {
        UsageQuery query = query(request, tenantId);
        if (!records.isInForce()) {
            request.refuse(Problem.of(new ControlResult.Refused(
                    ControlResult.Reason.CONFLICT,
                    "",
                    "usage is recorded from format version 3 on: " + FormatVersion.REMEDY)));
            return;
        }
        boolean operator = request.caller().isOperator();
        String caller = operator ? "" : request.path("tenant");
        if (open.merge(caller, 1, Integer::sum) > MAX_OPEN) {
            release(caller);
            request.refuse(Problem.unavailable(
                    MAX_OPEN + " usage reports are in progress: send the request again when they have ended"));
            return;
        }
        records.report(query, operator)
                .compose(report -> answer(request, query, report))
                .onComplete(done -> release(caller))
                .onFailure(failure -> fail(request, failure));
    }

    private void release(String caller) {
        open.computeIfPresent(caller, (same, count) -> count == 1 ? null : count - 1);
    }

    private static void fail(Request request, Throwable failure) {
        if (failure instanceof UsageUnavailable) {
            request.refuse(Problem.unavailable(failure.getMessage() + "; send the request again shortly"));
        } else {
            request.fail(failure);
        }
    }

    /**
     * Sends the report. A partial report is refused unless the client has asked for pages, so that a bill is never
     * incomplete without notice.
     */
    private static Future<Void> answer(Request request, UsageQuery query, UsageReport report) {
        if (report.isTooLarge()) {
            throw Declined.invalid(
                    "by",
                    "gives more than " + UsageReport.MAX_RECORDS
                            + " records at once: name a tenant, or choose a shorter step");
        }
        if (report.nextHour() != 0 && !request.isTrue("paged")) {
            throw Declined.invalid(
                    "step",
                    "gives " + UsageReport.PAGE_RECORDS
                            + " records or more: request a shorter period,"
                            + " or page with paged=true as `sluice usage` does");
        }
        if (report.nextHour() != 0) {
            request.ctx().response().putHeader("Sluice-Next-From", UsageViews.time(report.nextHour()));
        }
        request.ctx().response().putHeader("Cache-Control", "no-store");
        boolean csv = "csv".equals(request.parameter("format"));
        Buffer body = csv ? UsageViews.csv(report, query.byQueue()) : UsageViews.json(report, query.byQueue());
        return Responses.end(request.ctx(), 200, csv ? "text/csv" : "application/json", body)
                .otherwiseEmpty();
    }

    private UsageQuery query(Request request, long tenantId) {
        YearMonth month = YearMonth.from(Instant.ofEpochMilli(control.nowMs()).atOffset(ZoneOffset.UTC));
        long fromHour = hour("from", request.parameter("from", month.toString()));
        String to = request.parameter("to");
        long endHour = to == null ? Long.MAX_VALUE : hour("to", to);
        if (endHour <= fromHour) {
            throw Declined.invalid(
                    "to",
                    "is not included, so it must be later than from (" + UsageViews.time(fromHour) + "), is " + to);
        }
        return new UsageQuery(
                tenantId,
                request.parameter("tenant", ""),
                fromHour,
                endHour,
                UsageQuery.Span.valueOf(request.parameter("step", "total").toUpperCase(Locale.ROOT)),
                "queue".equals(request.parameter("by")));
    }

    private static long hour(String field, String text) {
        String day = text.matches("\\d{4}-\\d\\d") ? text + "-01" : text;
        try {
            long ms = Times.parseMs(day.matches("\\d{4}-\\d\\d-\\d\\d") ? day + "T00:00Z" : day);
            if (ms % UsagePage.HOUR_MS != 0) {
                throw Declined.invalid(field, "must be a full hour in UTC, is " + text);
            }
            return ms / UsagePage.HOUR_MS;
        } catch (DateTimeException e) {
            throw Declined.invalid(field, "must be a month, day or hour such as 2030-01; " + e.getMessage());
        }
    }
}
