package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.forecast.UseFinding;
import java.util.List;

/**
 * The result of comparing one changed setting, such as a lower limit, with the recent use of its queue or tenant. It
 * becomes a {@link UseFinding}, which a dry run lists and for which {@code --safe} may refuse the change.
 *
 * @param reason the evidence with its numbers, as text for people
 */
record HarmVerdict(Level level, String reason) {
    static final HarmVerdict HARMLESS = new HarmVerdict(Level.HARMLESS, "");

    /** A limit that is at least the use, but less than this multiple of it, gets a warning. */
    static final int HEADROOM = 2;

    /** The severities, in ascending order. */
    enum Level {
        HARMLESS,
        /** The limit is close to the use, or the harm is possible but not measured. Passes under {@code --safe}. */
        WARNING,
        /** The records that could rule out the harm are missing or unavailable. Refused under {@code --safe}. */
        UNKNOWN,
        /** The recent use shows that the change does harm. Refused under {@code --safe}. */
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

    /**
     * Returns the verdict for a change that is harmful whenever its object is in use: HARMFUL if the finding confirms
     * the use, and UNKNOWN if the use could not be ruled out.
     */
    static HarmVerdict inUse(UseFinding finding) {
        return finding.known() ? harmful(finding.what()) : unknown(finding.what());
    }

    /**
     * Returns the verdict for a change whose queue could not be examined, because a shard did not respond in time. It
     * is UNKNOWN, except for rules that never give more than a WARNING.
     */
    static HarmVerdict unjudged(HarmRule rule) {
        return rule.check() == HarmRule.Check.WARNING || rule.check() == HarmRule.Check.BROKER
                ? warning(Searches.NO_RESPONSE)
                : unknown(Searches.NO_RESPONSE);
    }

    /**
     * Compares a limit with the peak use. A limit below the use is harmful, and one below twice the use gets a warning.
     */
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

    /**
     * Returns no finding for a harmless change, and otherwise one.
     *
     * @param item the name by which {@code --allow} permits the change; see {@link ItemNames}
     * @param change names the object, the field and its values
     */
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
