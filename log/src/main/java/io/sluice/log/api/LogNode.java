package io.sluice.log.api;

import io.sluice.vertxaccess.TlsConnection;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The replicated logs of one node, over one RPC endpoint. Made by {@code LogNodes.start}. */
public interface LogNode extends AutoCloseable {
    /**
     * Opens a log, recovers it, joins its Raft group and returns once its state is restored and everything locally
     * known to be committed can be applied (it need not lead yet).
     *
     * @param name {@code control} or {@code shard-<n>}; also its folder
     * @throws IOException with a message that names file and offset for damage, or the cause for anything else
     */
    ReplicatedLog open(String name, LogStateMachine machine) throws IOException;

    /**
     * As {@link #open(String, LogStateMachine)}, where not every peer has a vote, or a replica at all.
     *
     * <p>A replica without a vote file and log waits here until it is certain that no node has this log yet and all
     * voters are there to form it. When the log is there already and this node has lost its replica, it is refused
     * unless {@link LogNodeOptions#replace}; a node that {@code members} does not name as a voter joins without a vote.
     *
     * @param members of the group when it is formed; once it has a log, what stands there counts
     * @throws IOException also when this node's replica has lost its vote or log
     */
    default ReplicatedLog open(String name, LogMembers members, LogStateMachine machine) throws IOException {
        return open(name, machine);
    }

    /**
     * Makes an empty replica that votes as soon as it is opened, without asking its peers. A replica that exists stays
     * as it is.
     *
     * <p>The caller must be certain that this node never had a replica of the log that it has lost.
     */
    void create(String name) throws IOException;

    /** The members of a log that is open here, or null. */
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

    /** Null unless that log is open here. */
    default @Nullable LogBackup backup(String name) {
        return null;
    }

    /** The voters of an open log as its own entries name them, also without a leader; empty where not known. */
    default List<String> voters(String name) {
        return List.of();
    }

    /** Closes a log, if it is open here, and deletes what there is of it: others hold it now. */
    void drop(String name) throws IOException;

    /** Where a node that {@link LogNodeOptions#peers} does not name, or names otherwise, is reached. */
    default void know(String node, String host, int raftPort) {}

    /**
     * @param listener told, on any thread, when a log's leader says that this node is not among its members any more,
     *     and why
     */
    default void onRemoved(BiConsumer<String, String> listener) {}

    /** Only logs on a real disk have it. */
    default LogHealth health() {
        throw new UnsupportedOperationException("these logs are not watched");
    }

    /** The open connections with other nodes, if they have TLS. */
    default List<TlsConnection> tlsConnections() {
        return List.of();
    }

    /** The port its RPC server is bound to. */
    int port();

    /**
     * Takes a snapshot of each open log that has more than a few entries to replay. Blocks for at most 2 s; a snapshot
     * that is still being written when its log closes is given up.
     */
    default void snapshotBeforeStop() {}

    @Override
    void close();
}
