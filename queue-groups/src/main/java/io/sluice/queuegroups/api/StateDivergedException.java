package io.sluice.queuegroups.api;

/**
 * Thrown when this replica's state differs from the leader's state at the same log index. The replica cannot determine
 * which of the two is wrong.
 */
public final class StateDivergedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param index the index of the STATE_HASH entry that revealed the difference
     */
    public StateDivergedException(long index) {
        super("entry " + index
                + ": the state of this replica differs from the leader's by its hash. Which of the two is"
                + " wrong cannot be known from here, so this one stops; see 'A replica that differs' in"
                + " docs/reference/cluster.md");
    }
}
