package io.sluice.log.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.UnknownFieldSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a replica that has just started should let another replica win an election. {@link ConsensusNode}
 * consults it during the pre-vote, which is the trial round before a Raft election.
 *
 * <p>A replica <em>replays</em> until it has applied the entries that it had at its start, and those that its first
 * leader had committed. If it were elected, its clients would have to wait until the replay ends. Each voter says in
 * its response to a pre-vote whether it is an <em>alternative</em>: it does not replay, and its log is at least as new
 * as the candidate's. A replaying candidate drops its pre-votes for up to 4 s after an alternative has responded.
 * Without an alternative, it is delayed only by {@link #PRE_VOTE_DELAY_MS}.
 *
 * <p><em>Invariant:</em> it only drops granted pre-votes, so it cannot make an election unsafe. Safe for any thread.
 */
final class Candidacy {
    /** How long a replaying candidate delays granted pre-votes, because an alternative may respond a little later. */
    static final long PRE_VOTE_DELAY_MS = 100;

    /** An alternative that is not elected within this time may be unable to reach the other voters. */
    static final long MAX_YIELD_NS = TimeUnit.SECONDS.toNanos(4);

    /** A field that JRaft's message does not have. Older releases neither set nor read it. */
    private static final int ALTERNATIVE_FIELD = 1_000;

    private static final UnknownFieldSet ALTERNATIVE = UnknownFieldSet.newBuilder()
            .addField(
                    ALTERNATIVE_FIELD,
                    UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private long replayIndex;
    private boolean knowsCommitIndex;
    private boolean hasAlternative;
    private long alternativeSinceNs;

    /** @param lastIndex the log's last index when the replica started */
    Candidacy(long lastIndex) {
        this.replayIndex = lastIndex;
    }

    static RequestVoteResponse asAlternative(RequestVoteResponse response) {
        return response.toBuilder().setUnknownFields(ALTERNATIVE).build();
    }

    /** Records that a leader has sent entries or a heartbeat. */
    synchronized void follows(long committedIndex) {
        hasAlternative = false;
        if (!knowsCommitIndex && committedIndex > 0) {
            knowsCommitIndex = true;
            replayIndex = Math.max(replayIndex, committedIndex);
        }
    }

    /**
     * Returns whether the replica is still replaying.
     *
     * @param lastIndex the log's current last index; a leader may have truncated entries, or not have sent them yet
     */
    synchronized boolean replays(long appliedIndex, long lastIndex) {
        return appliedIndex < Math.min(replayIndex, lastIndex);
    }

    /** Records a voter's response to a pre-vote of this replica. */
    synchronized void responded(RequestVoteResponse response, long nowNs) {
        if (!hasAlternative && response.getUnknownFields().hasField(ALTERNATIVE_FIELD)) {
            hasAlternative = true;
            alternativeSinceNs = nowNs;
        }
    }

    /** Returns whether a replaying candidate must drop the pre-votes that it was granted. */
    synchronized boolean yields(long nowNs) {
        return hasAlternative && nowNs - alternativeSinceNs < MAX_YIELD_NS;
    }
}
