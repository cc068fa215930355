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
 * A producer's sequences that partition 0 has logged, and whose outcome their own partition has yet to decide.
 *
 * <p>They hold up no outcome of later sequences, but their commands keep their credit and memory. Their outcomes may
 * get lost, so it asks for them. SKIP_SEQUENCES does that without the messages: it only repeats the outcome of a
 * sequence that is used. <em>Confined to:</em> one event loop.
 */
final class ForwardedSequences implements RetransmissionTimer.Requester {
    /** Two seconds. */
    private static final int OVERDUE_SWEEPS = 8;

    private final ShardLink shards;
    private final ProducerLog.Opened opened;
    private final Runnable giveUp;
    private final RetransmissionTimer timer;
    private final LongSortedSet open = new LongRBTreeSet();

    /** The commands that the shard has answered and that have open sequences, by their first sequence. */
    private final TreeMap<Long, Unresolved.Entry> commands = new TreeMap<>();

    private long heldBytes;
    private int unansweredCount;
    private boolean ended;

    interface RangeVisitor {
        void visit(long first, long last);
    }

    /** @param giveUp called when the shard of partition 0 does not answer */
    ForwardedSequences(ShardLink shards, ProducerLog.Opened opened, Runnable giveUp) {
        this.shards = shards;
        this.opened = opened;
        this.giveUp = giveUp;
        this.timer = new RetransmissionTimer(shards.retransmissions(), this, OVERDUE_SWEEPS);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    long heldBytes() {
        return heldBytes;
    }

    void add(long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            open.add(sequence);
        }
        timer.requested();
    }

    /** The shard says that a sequence is still on its way. That may last as long as its partition is away. */
    void stillForwarding() {
        unansweredCount = 0;
    }

    /** Takes a command that is answered to its end. Returns its cost, or 0 if it has open sequences. */
    long answered(Unresolved.Entry command) {
        if (!hasOpen(command)) {
            return command.cost();
        }
        commands.put(command.first(), command);
        heldBytes += command.heldBytes();
        return 0;
    }

    private boolean hasOpen(Unresolved.Entry command) {
        return firstFrom(command.first()) <= command.last();
    }

    private long firstFrom(long sequence) {
        if (open.isEmpty() || open.lastLong() < sequence) {
            return Long.MAX_VALUE;
        }
        LongIterator later = open.iterator(sequence - 1);
        return later.nextLong();
    }

    /** These have their outcome. Visits those that were open, and returns the cost of the commands that are done. */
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
                // It took a question to get this outcome, so others may be lost too.
                unansweredCount = 0;
                askForAll();
            }
        }
        return cost;
    }

    private long release(long first, long last) {
        long cost = 0;
        Map.Entry<Long, Unresolved.Entry> each = commands.floorEntry(last);
        for (; each != null && each.getValue().last() >= first; each = commands.lowerEntry(each.getKey())) {
            Unresolved.Entry command = each.getValue();
            if (!hasOpen(command)) {
                commands.remove(command.first());
                heldBytes -= command.heldBytes();
                cost += command.cost();
            }
        }
        return cost;
    }

    void askForAll() {
        if (awaitsAnswer()) {
            ask(open.lastLong());
        }
    }

    private void ask(long last) {
        Payload question = new SkipSequencesCommand(opened.epoch(), open.firstLong(), last, ErrorCode.INTERNAL, "");
        shards.send(opened.route().shard(), shards.command(opened.route(), opened.sender(), question));
    }

    void end() {
        ended = true;
    }

    @Override
    public Route route() {
        return opened.route();
    }

    @Override
    public boolean awaitsAnswer() {
        return !ended && !open.isEmpty();
    }

    @Override
    public void retransmit() {
        if (++unansweredCount > ProducerLog.MAX_PROBES) {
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
