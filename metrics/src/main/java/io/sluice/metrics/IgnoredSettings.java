package io.sluice.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects this node's reports of settings that have no effect, for each tenant. The first report of a setting also
 * becomes an event. Safe for any thread; tenants do not share a lock.
 */
public final class IgnoredSettings {
    static final int MAX_CHARS = 128;
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final Events events;
    private final LongSupplier wallMs;
    private final Map<String, TenantReports> byTenant = new ConcurrentHashMap<>();

    /**
     * The client that has sent a setting.
     *
     * @param key the name of its API key or login rule
     * @param name the name that the client gave itself, or empty
     * @param address its IP address, or empty
     */
    public record Client(String tenant, String key, String name, String address) {}

    /**
     * The uses of one setting with one API key and queue.
     *
     * @param client the latest such client; its key is empty if the report stands for further keys and queues
     * @param queue empty if the setting concerns no queue
     */
    public record Report(IgnoredSetting setting, Client client, String queue, long firstMs, long lastMs, long count) {}

    IgnoredSettings(Events events, LongSupplier wallMs) {
        this.events = events;
        this.wallMs = wallMs;
    }

    /**
     * Records that a client has sent a setting without effect. A repeat is only counted.
     *
     * @param setting null does nothing, so that the result of {@link SettingScope#ignored} can be passed as it is
     * @param queue the queue, topic or exchange that the setting concerns, or empty
     */
    public void report(@Nullable IgnoredSetting setting, Client client, String queue) {
        if (setting == null) {
            return;
        }
        TenantReports reports = byTenant.computeIfAbsent(client.tenant(), tenant -> new TenantReports());
        Report first = reports.add(setting, client, queue, wallMs.getAsLong());
        if (first != null) {
            events.happened(Event.Kind.SETTING_IGNORED, client.tenant(), first.queue(), eventText(first), 1);
        }
    }

    private static String eventText(Report report) {
        IgnoredSetting setting = report.setting();
        Client client = report.client();
        return "The " + setting.scope() + " '" + setting.name() + "' has no effect. "
                + (client.name().isEmpty() ? "A client" : "The client '" + client.name() + "'")
                + " with the key '" + client.key() + "' has set it"
                + (report.queue().isEmpty() ? "" : " for " + report.queue())
                + " (" + setting.protocol() + "). " + setting.remedy();
    }

    /** Returns the tenant's reports. */
    public List<Report> of(String tenant) {
        TenantReports reports = byTenant.get(tenant);
        return reports == null ? List.of() : reports.list(wallMs.getAsLong());
    }

    void forget(String tenant) {
        byTenant.remove(tenant);
    }

    /** Shortens a text that a client chose, and replaces its control characters. */
    public static String printable(String text) {
        return CONTROLS.matcher(text.substring(0, Math.min(text.length(), MAX_CHARS)))
                .replaceAll(" ");
    }
}
