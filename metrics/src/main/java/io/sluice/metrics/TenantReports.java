package io.sluice.metrics;

import io.sluice.metrics.IgnoredSettings.Client;
import io.sluice.metrics.IgnoredSettings.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's reports of ignored settings on this node.
 *
 * <p>Invariants: every setting that the {@link SettingTable} knows gets a report, so the table's size limits their
 * number. At most {@link #MAX_UNKNOWN} unknown names are stored. A setting has at most {@link #MAX_PER_SETTING} reports
 * that name a key and a queue, and the tenant has at most {@link #MAX_FURTHER} beyond the first of each setting. What
 * exceeds a limit is counted in a report that stands for the rest. Safe for any thread.
 */
final class TenantReports {
    static final int MAX_UNKNOWN = 20;
    static final int MAX_PER_SETTING = 10;
    static final int MAX_FURTHER = 50;
    /** How long a report stays after the last use of its setting. */
    static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    private static final long SWEEP_MS = TimeUnit.MINUTES.toMillis(1);
    private static final IgnoredSetting FURTHER_UNKNOWN = new IgnoredSetting(
            "any protocol",
            "setting",
            "(further unknown names)",
            "Only " + MAX_UNKNOWN + " unknown names are listed. Look for clients that generate names of settings.",
            /* known= */ true);

    private final Map<IgnoredSetting, List<Uses>> bySetting = new HashMap<>();
    private int unknownCount;
    private int furtherCount;
    private long sweptMs;

    /** The mutable form of a report. An empty key stands for all keys and queues that have no report of their own. */
    private static final class Uses {
        private final String queue;
        private final long firstMs;
        private Client client;
        private long lastMs;
        private long count;

        Uses(Client client, String queue, long nowMs) {
            this.client = client;
            this.queue = queue;
            this.firstMs = nowMs;
        }

        boolean isRest() {
            return client.key().isEmpty();
        }

        Report view(IgnoredSetting setting) {
            Client shown = new Client(
                    client.tenant(), client.key(), IgnoredSettings.printable(client.name()), client.address());
            return new Report(setting, shown, IgnoredSettings.printable(queue), firstMs, lastMs, count);
        }
    }

    /** Counts a use. Returns its report if the setting had none before, and otherwise null. */
    synchronized @Nullable Report add(IgnoredSetting sent, Client client, String queue, long nowMs) {
        sweep(nowMs);
        boolean fits = sent.known() || unknownCount < MAX_UNKNOWN || bySetting.containsKey(sent);
        IgnoredSetting setting = fits ? sent : FURTHER_UNKNOWN;
        List<Uses> all = bySetting.computeIfAbsent(setting, none -> new ArrayList<>(1));
        boolean first = all.isEmpty();
        if (first && !setting.known()) {
            unknownCount++;
        }
        Client shortened = new Client(client.tenant(), client.key(), shortened(client.name()), client.address());
        Uses uses = usesOf(all, shortened, shortened(queue), nowMs);
        if (!uses.isRest()) {
            uses.client = shortened;
        }
        uses.lastMs = nowMs;
        uses.count++;
        return first ? uses.view(setting) : null;
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), IgnoredSettings.MAX_CHARS));
    }

    private Uses usesOf(List<Uses> all, Client client, String queue, long nowMs) {
        Uses rest = null;
        for (Uses uses : all) {
            if (uses.client.key().equals(client.key()) && uses.queue.equals(queue)) {
                return uses;
            } else if (uses.isRest()) {
                rest = uses;
            }
        }
        boolean fits = all.isEmpty() || (all.size() < MAX_PER_SETTING && furtherCount < MAX_FURTHER);
        if (!fits && rest != null) {
            return rest;
        }
        Uses added =
                fits ? new Uses(client, queue, nowMs) : new Uses(new Client(client.tenant(), "", "", ""), "", nowMs);
        furtherCount += all.isEmpty() ? 0 : 1;
        all.add(added);
        return added;
    }

    /** Removes the expired reports, at most once a minute. */
    private void sweep(long nowMs) {
        if (Math.abs(nowMs - sweptMs) < SWEEP_MS) {
            return;
        }
        sweptMs = nowMs;
        bySetting.values().forEach(all -> all.removeIf(uses -> nowMs - uses.lastMs > RETENTION_MS));
        bySetting.values().removeIf(List::isEmpty);
        unknownCount =
                (int) bySetting.keySet().stream().filter(each -> !each.known()).count();
        furtherCount =
                bySetting.values().stream().mapToInt(all -> all.size() - 1).sum();
    }

    synchronized List<Report> list(long nowMs) {
        sweep(nowMs);
        return bySetting.entrySet().stream()
                .flatMap(each -> each.getValue().stream().map(uses -> uses.view(each.getKey())))
                .toList();
    }
}
