package io.sluice.log.api;

/** Reports that an append was refused because this replica does not lead. The entry is not in the Raft log. */
public final class NotLeaderException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final String leader;

    public NotLeaderException(String leader) {
        super("not the leader; leader is " + (leader.isEmpty() ? "unknown" : leader), null, false, false);
        this.leader = leader;
    }

    /** Returns the node id of the leader, or an empty string if it is unknown. */
    public String leader() {
        return leader;
    }
}
