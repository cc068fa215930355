package io.sluice.tenantmanager.samples;

/**
 * The most important current problem of the cluster or of a tenant, as the console and the admin API show it. Its texts
 * give numbers and assign no blame.
 *
 * @param kind the stable name, for programs that offer a remedy
 * @param tenant the name of the affected tenant, or empty
 * @param cause the name of another tenant that causes the problem, or empty
 * @param limit the name of the limit that is reached, or empty
 */
public record Finding(Kind kind, String title, String detail, String tenant, String cause, String limit) {
    /** The kinds of problems, from the most severe to none. {@link #orWorse} relies on this order. */
    public enum Kind {
        SHARD_WITHOUT_LEADER("shard-without-leader", Severity.BAD),
        NODE_SILENT("node-silent", Severity.BAD),
        DISK_SHORT("disk-short", Severity.BAD),
        NODE_UNHEALTHY("node-unhealthy", Severity.BAD),
        GROUP_QUARANTINED("group-quarantined", Severity.BAD),
        TENANT_REFUSED("tenant-refused", Severity.WARNING),
        LOG_SLOW("log-slow", Severity.WARNING),
        HEAP_SHORT("heap-short", Severity.WARNING),
        TENANT_WAITS("tenant-waits", Severity.WARNING),
        TENANT_HELD_BACK("tenant-held-back", Severity.WARNING),
        BACKLOG_GROWS("backlog-grows", Severity.WARNING),
        EXPIRY_HELD("expiry-held", Severity.WARNING),
        ZONE_RISK("zone-risk", Severity.WARNING),
        CONSUMER_HUNG("consumer-hung", Severity.WARNING),
        QUOTA_FULL("quota-full", Severity.WARNING),
        QUEUE_STUCK("queue-stuck", Severity.WARNING),
        LINK_STALLED("link-stalled", Severity.WARNING),
        FINE("fine", Severity.FINE);

        private final String label;
        private final Severity severity;

        Kind(String label, Severity severity) {
            this.label = label;
            this.severity = severity;
        }

        public String label() {
            return label;
        }

        public Severity severity() {
            return severity;
        }
    }

    public enum Severity {
        BAD,
        WARNING,
        FINE
    }

    /** Returns the other finding if its kind is worse, and otherwise this one. */
    public Finding orWorse(Finding other) {
        return other.kind.compareTo(kind) < 0 ? other : this;
    }

    static Finding of(Kind kind, String title, String detail) {
        return new Finding(kind, title, detail, "", "", "");
    }
}
