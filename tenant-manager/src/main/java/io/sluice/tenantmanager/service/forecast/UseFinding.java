package io.sluice.tenantmanager.service.forecast;

/**
 * A finding that a change would remove or restrict something that clients use, or may use. A dry run lists the
 * findings, and a request with {@code --safe} may be refused for them.
 *
 * @param item the name by which {@code --allow} permits the change nevertheless; see {@code ItemNames}
 * @param what describes the thing and the evidence, for people
 * @param known false if the use could be neither confirmed nor ruled out
 * @param tenant the tenant that the change of a plan would harm; empty for other changes
 */
public record UseFinding(String item, String what, boolean known, Kind kind, String tenant) {
    private static final long MINUTE_MS = 60_000;

    /** Decides whether {@code --safe} refuses the change. */
    public enum Kind {
        /** Something in use is removed. Refused under {@code --safe}. */
        LOSS,
        /** A harmful limit or option. Refused under {@code --safe} only if the request also checks settings. */
        SETTING,
        /** Reported, but never refused. */
        WARNING
    }

    public UseFinding(String item, String what, boolean known) {
        this(item, what, known, Kind.LOSS, "");
    }

    public static UseFinding warning(String what) {
        return new UseFinding("", what, /* known= */ false, Kind.WARNING, "");
    }

    public boolean isWarning() {
        return kind == Kind.WARNING;
    }

    public UseFinding withKind(Kind other) {
        return new UseFinding(item, what, known, other, tenant);
    }

    public UseFinding withItem(String other) {
        return new UseFinding(other, what, known, kind, tenant);
    }

    /** Returns a copy that names the tenant. */
    public UseFinding of(String harmed) {
        return new UseFinding(item, what, known, kind, harmed);
    }

    public static UseFinding found(String item, String subject, String evidence) {
        return new UseFinding(item, subject + " is in use: " + evidence, true);
    }

    public static UseFinding unknown(String item, String subject, String cause) {
        return new UseFinding(item, subject + " may be in use: " + cause, false);
    }

    public static String lastUsed(long idleMs) {
        return "last used " + span(idleMs) + " ago";
    }

    /** Describes the last use in a suspended tenant. The time since the suspension does not count as idle time. */
    public static String lastUsedBeforeSuspension(long idleMs) {
        return "last used " + span(idleMs) + " before the tenant's suspension";
    }

    private static String span(long ms) {
        return ms < MINUTE_MS ? ms / 1_000 + " s" : ms / MINUTE_MS + " min";
    }
}
