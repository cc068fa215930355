package io.sluice.gateway.shards;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import it.unimi.dsi.fastutil.longs.LongIterator;
import it.unimi.dsi.fastutil.longs.LongRBTreeSet;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks a producer's messages that are on their way from one partition to another. A publish to a partitioned queue
 * may go to the shard of partition 0, which appends it to its Raft log and <em>forwards</em> the messages to their
 * target partitions. The outcome, a confirm or a rejection, follows when the target has decided. Until then, a
 * message's sequence number is <em>open</em>.
 *
 * <p>Open sequence numbers do not delay the outcomes of later ones, but their commands keep using publish credit and
 * memory. An outcome may get lost, so this class queries overdue ones. The query is a SKIP_SEQUENCES command: it
 * carries no messages, and for a sequence number that is already used, the shard only reports the outcome again.
 * <em>Confined to:</em> one event loop.
 */
final class ForwardedSequences implements RetransmissionTimer.Requester {
    /** The number of {@link RetransmissionTimer} sweeps, of 250 ms each, after which an outcome is first queried. */
    private static final int OVERDUE_SWEEPS = 8;

    private final ShardLink shards;
    private final InFlightPublishes.Opened opened;
    private final Runnable giveUp;
    private final RetransmissionTimer timer;
    private final LongSortedSet open = new LongRBTreeSet();

    /** The commands that have a response but still have open sequence numbers, by their first sequence number. */
    private final TreeMap<Long, UnresolvedCommands.Entry> commands = new TreeMap<>();

    private long heapBytes;
    private int unansweredCount;
    private boolean ended;

    interface RangeVisitor {
        void visit(long first, long last);
    }

    /** @param giveUp runs when the shard of partition 0 does not respond */
    ForwardedSequences(ShardLink shards, InFlightPublishes.Opened opened, Runnable giveUp) {
        this.shards = shards;
        this.opened = opened;
        this.giveUp = giveUp;
        this.timer = new RetransmissionTimer(shards.retransmissions(), this, OVERDUE_SWEEPS);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    long heapBytes() {
        return heapBytes;
    }

    void add(long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            open.add(sequence);
        }
        timer.requested();
    }

    /**
     * Records the shard's report that a message is still being forwarded, and resets the count of unanswered queries.
     * Forwarding may last for as long as the target partition is unavailable.
     */
    void stillForwarding() {
        unansweredCount = 0;
    }

    /**
     * Takes over a command whose sequence numbers have all been confirmed, rejected or reported as forwarded. Returns
     * the publish credit that this frees: all of the command's, or 0 if it has open sequence numbers.
     */
    long answered(UnresolvedCommands.Entry command) {
        if (!hasOpen(command)) {
            return command.cost();
        }
        commands.put(command.first(), command);
        heapBytes += command.heapBytes();
        return 0;
    }

    private boolean hasOpen(UnresolvedCommands.Entry command) {
        return firstFrom(command.first()) <= command.last();
    }

    private long firstFrom(long sequence) {
        if (open.isEmpty() || open.lastLong() < sequence) {
            return Long.MAX_VALUE;
        }
        LongIterator later = open.iterator(sequence - 1);
        return later.nextLong();
    }

    /**
     * Records that a range of sequence numbers has its outcome, and passes the open ones to the visitor. Returns the
     * publish credit of the commands that have no open sequence numbers left.
     */
    long resolve(long first, long last, RangeVisitor visitor) {
        long from = firstFrom(first);
        if (from > last) {
            return 0;
        }
        boolean oldest = from == open.firstLong();
        long cost = 0;
        for (; from <= last; from = firstFrom(from)) {
            long to = from;
            open.remove(from);
            while (to < last && open.remove(to + 1)) {
                to++;
            }
            visitor.visit(from, to);
            cost += release(from, to);
        }
        if (oldest) {
            timer.answered();
            if (unansweredCount > 0) {
                // This outcome arrived only after a query, so other outcomes may have been lost too.
                unansweredCount = 0;
                askForAll();
            }
        }
        return cost;
    }

    private long release(long first, long last) {
        long cost = 0;
        Map.Entry<Long, UnresolvedCommands.Entry> each = commands.floorEntry(last);
        for (; each != null && each.getValue().last() >= first; each = commands.lowerEntry(each.getKey())) {
            UnresolvedCommands.Entry command = each.getValue();
            if (!hasOpen(command)) {
                commands.remove(command.first());
                heapBytes -= command.heapBytes();
                cost += command.cost();
            }
        }
        return cost;
    }

    void askForAll() {
        if (awaitsResponse()) {
            ask(open.lastLong());
        }
    }

    private void ask(long last) {
        Payload query = new SkipSequencesCommand(opened.epoch(), open.firstLong(), last, ErrorCode.INTERNAL, "");
        shards.send(opened.route().shard(), shards.command(opened.route(), opened.sender(), query));
    }

    void end() {
        ended = true;
    }

    @Override
    public Route route() {
        return opened.route();
    }

    @Override
    public boolean awaitsResponse() {
        return !ended && !open.isEmpty();
    }

    @Override
    public void retransmit() {
        if (++unansweredCount > InFlightPublishes.MAX_PROBES) {
            giveUp.run();
        } else {
            ask(open.firstLong());
        }
    }

    @Override
    public void leaderChanged() {
        askForAll();
    }
}
