package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.ArrayDeque;

/**
 * Limits the size of the entries that a follower has accepted from any leader, and has not applied yet. JRaft keeps
 * them on the heap without a limit, and a leader does not wait for a follower whose machine is slow or replays its log.
 *
 * <p><em>Invariant:</em> entries are refused only while the machine has committed entries to apply, so a refusal never
 * blocks a leader's commits permanently. Safe for any thread.
 */
final class UnappliedEntries {
    static final long MAX_BYTES = 32 << 20;
    /** The heap that an entry uses in addition to its data. */
    private static final int ENTRY_BYTES = 256;

    private final ArrayDeque<Taken> taken = new ArrayDeque<>();
    private long bytes;
    private long term;

    private record Taken(long lastIndex, long bytes) {}

    /** Counts the entries of a request and returns true, or returns false if the leader must resend them later. */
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
        // The leader has resumed at an earlier index, so these entries were not stored, or are being resent.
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
