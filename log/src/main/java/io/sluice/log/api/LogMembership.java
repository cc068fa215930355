package io.sluice.log.api;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes the members of a log's Raft group. A member is a <em>voter</em>, which counts towards a majority,
 * or a <em>learner</em>, which only receives the entries. Safe for any thread.
 *
 * <p>Only the leader can make a change. Changes run one at a time, have a timeout, and fail with
 * {@link MembershipException}. A change that is already in effect succeeds.
 */
public interface LogMembership {
    /** Returns the identity of this node's replica. */
    LogMember self();

    /** Returns the effective members. Fails if this replica does not lead, or while a change is in progress. */
    CompletionStage<LogConfiguration> configuration();

    /**
     * Returns the newest configuration. During a change, the previous configuration still applies too. This method may
     * wait for JRaft's lock, so it must not be called on an event loop.
     *
     * @throws MembershipException if this replica does not lead
     */
    LogConfiguration newest();

    /**
     * Returns the nodes whose voters have recently responded to the leader, or an empty list if this node does not
     * lead. Must not be called on an event loop.
     */
    List<String> answering();

    /** Adds a replica that follows without a vote. */
    CompletionStage<Void> addLearner(LogMember learner);

    /**
     * Makes a learner a voter, replacing any older incarnation of its node. Until the learner has caught up, this
     * changes nothing and fails with {@code NOT_CAUGHT_UP}. The caller should then retry.
     */
    CompletionStage<Void> promote(LogMember member);

    /** Removes all replicas of a node from the group. Fails if no majority of the remaining voters responds. */
    CompletionStage<Void> remove(String node);

    /**
     * Starts to transfer the leadership to the node's replica. If that replica does not take over within an election
     * timeout, this replica remains the leader.
     */
    CompletionStage<Void> transferLeadership(String node);

    /**
     * Sets the nodes that may join as voters or learners although they are not members yet. Replaces the nodes of an
     * earlier call.
     */
    void expect(LogMembers nodes);
}
