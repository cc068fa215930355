package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.usage.UsageReport;
import io.sluice.tenantmanager.usage.UsageStatistic;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Formats usage records as JSON and as CSV, with the same fields. */
final class UsageViews {
    /** Names that a spreadsheet would read as a formula, a number, a truth value or a date. */
    private static final Pattern NO_TEXT = Pattern.compile(
            "[^a-z].*|true|false|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}[-./]?\\d[-./\\d]*",
            Pattern.CASE_INSENSITIVE);

    private UsageViews() {}

    static String time(long hour) {
        return Instant.ofEpochMilli(hour * UsagePage.HOUR_MS).toString();
    }

    static Buffer json(UsageReport report, boolean byQueue) {
        Buffer out = Buffer.buffer("{\"records\":[");
        String separator = "";
        for (UsageReport.Sum sum : report.records()) {
            out.appendString(separator).appendString(view(sum, byQueue).encode());
            separator = ",";
        }
        return out.appendString("]}");
    }

    private static JsonObject view(UsageReport.Sum sum, boolean byQueue) {
        JsonObject view = new JsonObject()
                .put("time", time(sum.hour()))
                .put("tenant", sum.tenant())
                .put("tenantId", sum.tenantId());
        if (byQueue) {
            view.put("queue", sum.queue());
        }
        UsageStatistic.ALL.forEach(figure -> view.put(figure.label(), sum.values()[figure.ordinal()]));
        return view;
    }

    static Buffer csv(UsageReport report, boolean byQueue) {
        Buffer out = Buffer.buffer(byQueue ? "time,tenant,tenantId,queue" : "time,tenant,tenantId");
        UsageStatistic.ALL.forEach(figure -> out.appendString("," + figure.label()));
        for (UsageReport.Sum sum : report.records()) {
            out.appendString("\r\n" + time(sum.hour()) + "," + text(sum.tenant()) + "," + sum.tenantId());
            out.appendString(byQueue ? "," + text(sum.queue()) : "");
            Arrays.stream(sum.values()).forEach(value -> out.appendString("," + value));
        }
        return out.appendString("\r\n");
    }

    /**
     * Prefixes an apostrophe if a spreadsheet would not read the name as text. Nothing needs escaping, because no name
     * contains an apostrophe, a comma or a quotation mark.
     */
    static String text(String name) {
        return NO_TEXT.matcher(name).matches() ? "'" + name : name;
    }
}
