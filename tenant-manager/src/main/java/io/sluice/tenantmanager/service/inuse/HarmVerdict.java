package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.forecast.UseFinding;
import java.util.List;

/**
 * The verdict on whether one change of a setting harms its queue or tenant, given their recent use.
 *
 * @param reason the evidence with its numbers, as text for people
 */
record HarmVerdict(Level level, String reason) {
    static final HarmVerdict HARMLESS = new HarmVerdict(Level.HARMLESS, "");

    /** A limit that is less than this multiple of the use gets a warning. */
    static final int HEADROOM = 2;

    enum Level {
        HARMLESS,
        /** The harm cannot be judged, or the limit is close to the use. A safe change passes. */
        WARNING,
        /** The records that could rule out the harm are missing. A safe change is refused. */
        UNKNOWN,
        HARMFUL
    }

    static HarmVerdict warning(String reason) {
        return new HarmVerdict(Level.WARNING, reason);
    }

    static HarmVerdict unknown(String reason) {
        return new HarmVerdict(Level.UNKNOWN, reason);
    }

    static HarmVerdict harmful(String reason) {
        return new HarmVerdict(Level.HARMFUL, reason);
    }

    /** Returns the verdict for a change that harms any object in use. */
    static HarmVerdict inUse(UseFinding finding) {
        return finding.known() ? harmful(finding.what()) : unknown(finding.what());
    }

    /** Returns the verdict for a change whose object could not be examined. */
    static HarmVerdict unjudged(HarmRule rule) {
        return rule.check() == HarmRule.Check.WARNING || rule.check() == HarmRule.Check.BROKER
                ? warning(Searches.NO_RESPONSE)
                : unknown(Searches.NO_RESPONSE);
    }

    /** Compares a limit with the peak use. A limit below the use is harmful, and one close above it gets a warning. */
    static HarmVerdict of(long limit, long used, String evidence) {
        if (limit < used) {
            return harmful(evidence);
        }
        return limit < HEADROOM * used ? warning(evidence) : HARMLESS;
    }

    /** Returns the more severe of the two verdicts, or this one if they are equally severe. */
    HarmVerdict or(HarmVerdict other) {
        return other.level.compareTo(level) > 0 ? other : this;
    }

    /** @param change names the object, the field and its values */
    List<UseFinding> findings(String item, String change, HarmRule rule) {
        String what = change + " " + rule.harm().label + ": " + reason;
        return switch (level) {
            case HARMLESS -> List.of();
            case WARNING -> List.of(UseFinding.warning(what));
            case UNKNOWN, HARMFUL ->
                List.of(new UseFinding(item, what, level == Level.HARMFUL, UseFinding.Kind.SETTING, ""));
        };
    }
}
