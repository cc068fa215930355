package io.sluice.log.api.health;

/** A condition that counts once it has lasted, and until it has been absent for a while. Confined to one thread. */
final class Symptom {
    private final long confirmMs;
    private final long healMs;
    private boolean present;
    private boolean confirmed;
    private long sameForMs;

    Symptom(long confirmMs, long healMs) {
        this.confirmMs = confirmMs;
        this.healMs = healMs;
    }

    Symptom(HealthProblem of) {
        this(of.confirmMs, of.healMs);
    }

    /** Returns {@link #isConfirmed}. */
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

    /** Confirmed and not healing. */
    boolean isAcute() {
        return confirmed && present;
    }
}
