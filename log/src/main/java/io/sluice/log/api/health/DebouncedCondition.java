package io.sluice.log.api.health;

/**
 * Smooths a boolean measurement of the health check, so that a brief change causes no action. The condition is
 * <em>present</em> if the last measurement was true. It becomes <em>confirmed</em> once it has been present for
 * {@code confirmMs}, and stays confirmed until it has been absent for {@code healMs}. Confined to one thread.
 */
final class DebouncedCondition {
    private final long confirmMs;
    private final long healMs;
    private boolean present;
    private boolean confirmed;
    private long sameForMs;

    DebouncedCondition(long confirmMs, long healMs) {
        this.confirmMs = confirmMs;
        this.healMs = healMs;
    }

    DebouncedCondition(HealthProblem of) {
        this(of.confirmMs, of.healMs);
    }

    /** Records a measurement that was taken {@code stepMs} after the previous one, and returns {@link #isConfirmed}. */
    boolean update(boolean isPresent, long stepMs) {
        sameForMs = (isPresent == present ? sameForMs : 0) + stepMs;
        present = isPresent;
        if (sameForMs >= (present ? confirmMs : healMs)) {
            confirmed = present;
        }
        return confirmed;
    }

    boolean isPresent() {
        return present;
    }

    boolean isConfirmed() {
        return confirmed;
    }

    /** Returns whether the condition is confirmed and still present. */
    boolean isAcute() {
        return confirmed && present;
    }
}
