package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.ArrayDeque;

/**
 * Limits the heap of the log entries that a follower has accepted, but has not yet applied to its state machine. JRaft
 * keeps them on the heap without a limit, and a leader does not wait for a follower whose state machine is slow or
 * replays its log. {@link AppendSequencer} has one instance for each Raft group, and asks it before each append.
 *
 * <p><em>Invariant:</em> entries are refused only while the follower has committed entries to apply. Applying those
 * frees heap, so a refusal never blocks a leader's commits permanently. Safe for any thread.
 */
final class UnappliedEntries {
    static final long MAX_BYTES = 32 << 20;
    /** The heap that an entry uses in addition to its data. */
    private static final int ENTRY_BYTES = 256;

    private final ArrayDeque<Taken> taken = new ArrayDeque<>();
    private long bytes;
    private long term;

    /** The entries of one accepted request: the index of the last one, and their estimated heap. */
    private record Taken(long lastIndex, long bytes) {}

    /** Counts the entries of a request and returns true, or returns false if the leader must retransmit them later. */
    synchronized boolean admit(AppendEntriesRequest request, long appliedIndex) {
        int count = request.getEntriesCount();
        term = Math.max(term, request.getTerm());
        // JRaft rejects the entries of a deposed leader, so they neither add to the log nor replace a part of it.
        if (count == 0 || request.getTerm() < term) {
            return true;
        }
        while (!taken.isEmpty() && taken.getFirst().lastIndex() <= appliedIndex) {
            bytes -= taken.removeFirst().bytes();
        }
        // The leader has resumed at an earlier index, so these entries were not stored, or are being retransmitted.
        while (!taken.isEmpty() && taken.getLast().lastIndex() > request.getPrevLogIndex()) {
            bytes -= taken.removeLast().bytes();
        }
        if (bytes > MAX_BYTES && appliedIndex < request.getCommittedIndex()) {
            return false;
        }
        long size = request.getData().size() + (long) count * ENTRY_BYTES;
        taken.addLast(new Taken(request.getPrevLogIndex() + count, size));
        bytes += size;
        return true;
    }
}
