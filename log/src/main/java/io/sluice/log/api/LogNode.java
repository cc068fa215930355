package io.sluice.log.api;

import io.sluice.vertxaccess.TlsConnection;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes one node's replicas of the Raft logs. Each shard has one log, and all logs of a node share its Raft
 * port and its data directory. Created by {@code LogNodes.start}.
 */
public interface LogNode extends AutoCloseable {
    /**
     * Opens and recovers a log, and joins its Raft group. Returns once the state is restored, and all entries that are
     * locally known to be committed can be applied. The log need not have a leader yet.
     *
     * @param name {@code control} or {@code shard-<n>}, which is also the name of the log's directory
     * @throws IOException with a message that names the file and offset of damage, or else the cause
     */
    ReplicatedLog open(String name, LogStateMachine machine) throws IOException;

    /**
     * As {@link #open(String, LogStateMachine)}, for a log in which some peers have no vote, or no replica.
     *
     * <p>If this node has neither a vote file nor entries, this method waits until it is certain that no node has the
     * log yet, and that all voters are present to form it. If the log exists and this node has lost its replica, the
     * node is refused unless {@link LogNodeOptions#replace} is set. A node that {@code members} does not name as a
     * voter joins without a vote.
     *
     * @param members the members with which a new group is formed; an existing log uses the members in its entries
     * @throws IOException also if this node's replica has lost its vote file or its entries
     */
    default ReplicatedLog open(String name, LogMembers members, LogStateMachine machine) throws IOException {
        return open(name, machine);
    }

    /**
     * Creates an empty replica that votes as soon as it is opened, without asking its peers. An existing replica is not
     * changed.
     *
     * <p>The caller must be certain that this node has never had, and lost, a replica of the log.
     */
    void create(String name) throws IOException;

    /** Returns the membership of a log, or null if the log is not open on this node. */
    default @Nullable LogMembership membership(String name) {
        return null;
    }

    /**
     * Returns whether this node's replica of an open log is new, and the leader has not yet confirmed it as a member.
     * A replica that replaces a voter is confirmed once it votes. Never blocks.
     */
    default boolean isJoining(String name) {
        return false;
    }

    /** Returns the backup interface of a log, or null if the log is not open on this node. */
    default @Nullable LogBackup backup(String name) {
        return null;
    }

    /** Returns the voters that an open log's own entries name, even without a leader. Empty if they are unknown. */
    default List<String> voters(String name) {
        return List.of();
    }

    /** Closes a log if it is open, and deletes its directory. Call it after the replica has moved to other nodes. */
    void drop(String name) throws IOException;

    /** Sets the Raft address of a node, which adds to or overrides {@link LogNodeOptions#peers}. */
    default void know(String node, String host, int raftPort) {}

    /**
     * Sets a listener that is called, on any thread, when a log's leader reports that this node is no longer a member.
     *
     * @param listener receives the name of the log and the reason
     */
    default void onRemoved(BiConsumer<String, String> listener) {}

    /** Returns the health interface. Only logs on a real disk support it. */
    default LogHealth health() {
        throw new UnsupportedOperationException("only logs on a disk have a health check");
    }

    /** Returns the open TLS connections with other nodes. */
    default List<TlsConnection> tlsConnections() {
        return List.of();
    }

    /** Returns the port to which the Raft server is bound. */
    int port();

    /**
     * Takes a snapshot of each open log that has more than a few entries to replay. Blocks for at most 2 s. A snapshot
     * that is still being written when its log closes is abandoned.
     */
    default void snapshotBeforeStop() {}

    @Override
    void close();
}
