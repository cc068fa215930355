package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.KeptLoad;
import io.sluice.queuegroups.machine.store.LineReader;
import io.sluice.queuegroups.machine.store.LineVisits;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.Attempts;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.Waiting;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The deleted subscriptions of a topic or stream, by the id of their deletion. Control decides when each one returns or
 * is erased.
 */
public final class KeptSubscriptions {
    /** A delayed run takes as long to bring back as so many others. A deletion counts the same. */
    private static final int DELAYED_WEIGHT = 8;

    private final GroupContext context;
    private final QueueTotals topic;
    private final TopicLines lines;
    private final TopicSubscriptions living;
    private final Consumer<TopicLine> changed;
    private final StateMap<KeptSubscription> byDeletion = new StateMap<>();

    /** Of the last deletion or undeletion. Control sends them in order, but may repeat them. */
    private long controlIndex;

    private long bytes;
    private long heapBytes;

    /** The first message of a run. Unlike its position, this stays the same when a delay ends. */
    private record Address(long index, long ordinal) {
        static final Comparator<Address> ORDER =
                Comparator.comparingLong(Address::index).thenComparingLong(Address::ordinal);
    }

    /** @param changed told of a line that has got messages */
    public KeptSubscriptions(
            GroupContext context,
            QueueTotals topic,
            TopicLines lines,
            TopicSubscriptions living,
            Consumer<TopicLine> changed) {
        this.context = context;
        this.topic = topic;
        this.lines = lines;
        this.living = living;
        this.changed = changed;
    }

    /** Returns false for a command that is repeated. */
    public boolean advanceTo(long newControlIndex) {
        boolean isNew = newControlIndex > controlIndex;
        controlIndex = Math.max(controlIndex, newControlIndex);
        return isNew;
    }

    public KeptLoad load() {
        return KeptLoad.ofBytes(bytes, heapBytes);
    }

    /** The name of each, by the id of its deletion. */
    public Map<Long, String> names() {
        Map<Long, String> names = new TreeMap<>();
        byDeletion
                .readOnly()
                .forEach(kept ->
                        names.put(kept.deletionId, kept.settings.durable().name()));
        return names;
    }

    private String obstacle(TopicSubscription subscription) {
        if (topic.definition().isState()) {
            return "its queue has the form state";
        } else if (topic.definition().hasRetained()) {
            return "its queue is a topic of MQTT";
        }
        return subscription.isDurable() ? "" : "it is not durable";
    }

    /** Whether a subscription has this name, and was made before the id was given. */
    public boolean isOlder(String name, long id) {
        TopicSubscription found = living.find(name);
        return found != null && found.id() < id;
    }

    /**
     * Keeps the subscription of this name, if there is one that can be kept. The caller must delete it next.
     *
     * @param closing closes its consumers, and returns their unacked messages
     */
    public void keep(long deletionId, String name, Consumer<Subscription> closing) {
        TopicSubscription found = living.find(name);
        if (found != null && obstacle(found).isEmpty()) {
            closing.accept(found.subscription());
            lines.changing(found.line);
            add(KeptSubscription.of(deletionId, found, context.ledger()));
        }
    }

    private void add(KeptSubscription kept) {
        byDeletion.put(kept.deletionId, kept);
        bytes += kept.bytes();
        heapBytes += kept.heapBytes;
    }

    private @Nullable KeptSubscription remove(long deletionId) {
        KeptSubscription kept = byDeletion.remove(deletionId);
        if (kept != null) {
            bytes -= kept.bytes();
            heapBytes -= kept.heapBytes;
        }
        return kept;
    }

    /** Returns the bytes that wait for their release. */
    public long erase(long deletionId, PendingReleases releases) {
        long before = bytes;
        KeptSubscription kept = remove(deletionId);
        if (kept != null) {
            kept.releaseLater(releases);
        }
        return before - bytes;
    }

    /** The same for all. Afterwards the queue's snapshot has no trace of them. */
    public long eraseAll(PendingReleases releases) {
        long before = bytes;
        names().keySet().forEach(deletionId -> erase(deletionId, releases));
        controlIndex = 0;
        return before;
    }

    /** A partition that has kept nothing, such as one that was added later, gets an empty subscription. */
    public void undelete(long deletionId, DurablePage.Durable as) {
        KeptSubscription kept = remove(deletionId);
        if (kept != null) {
            bringBack(kept, freeName(as.name(), deletionId));
        } else if (living.find(as.name()) == null
                && !topic.definition().isState()
                && as.spec().problem(topic.definition().keySyntax()) == null) {
            start(living.open(as.spec()), as, "", 0);
        }
    }

    /** The admin API looks whether the name is free, but a client can take it just after that. */
    private String freeName(String wanted, long deletionId) {
        String free = wanted;
        for (long number = deletionId; living.find(free) != null; number++) {
            free = "undeleted-" + number;
        }
        return free;
    }

    private void bringBack(KeptSubscription kept, String name) {
        DurablePage.Durable settings = kept.settings.durable();
        LineMatch own = LineMatch.of(settings.spec());
        TopicLine line = living.line(kept.settings.line());
        List<LineReader> others = living.readersOf(line);
        // Before the merge, so that its own backlog is not searched.
        List<Run> delayed = delayedNotIn(line, kept);
        if (!kept.unread.isEmpty()) {
            line.ready.merge(kept.unread, others);
            living.wake(line);
        }
        boolean screens = LineMatch.ORDER.compare(own, kept.settings.line()) != 0;
        TopicSubscription back =
                living.reopen(kept.settings.id(), new TopicSubscription.Options(name, line, screens ? own : null));
        KeptSubscription.Place place = kept.place;
        // Only a stream knows how many of its messages have left meanwhile.
        long missed = line.retains() ? Math.max(0, line.ready.front() - place.position()) : 0;
        back.reader().resume(place.position(), place.sinceMs(), place.missedCount() + missed);
        kept.returned.forEach(waiting -> giveTo(back, waiting));
        long othersSinceMs = sinceMs(others, kept.settings.line());
        for (Run run : delayed) {
            if (run.publishedMs() < othersSinceMs) {
                line.delayAgain(run);
            } else {
                // In the line, others would get it a second time.
                giveTo(back, new Waiting(line.place(run), Attempts.NONE, run.readyMs()));
            }
        }
        start(back, settings, kept.settings.owner(), place.leftCount());
    }

    /** When the oldest reader of a line began. Deleted ones count, since they may return. */
    private long sinceMs(List<LineReader> readers, LineMatch line) {
        Stream<Long> deleted = byDeletion.readOnly().stream()
                .filter(other -> LineMatch.ORDER.compare(other.settings.line(), line) == 0)
                .map(other -> other.place.sinceMs());
        return Stream.concat(readers.stream().map(LineReader::sinceMs), deleted).reduce(Run.NEVER, Math::min);
    }

    private void giveTo(TopicSubscription back, Waiting waiting) {
        back.hold(waiting);
        context.ledger().release(waiting.run());
    }

    /** Releases the others, which the line still has. */
    private List<Run> delayedNotIn(TopicLine line, KeptSubscription kept) {
        if (kept.delayed.isEmpty()) {
            return List.of();
        }
        TreeMap<Address, Run> missing = new TreeMap<>(Address.ORDER);
        kept.delayed.forEach(run -> {
            Run same = missing.put(new Address(run.index(), run.ordinal()), run);
            if (same != null) {
                context.ledger().release(same);
            }
        });
        Consumer<Run> found = run -> {
            Map<Address, Run> within = missing.subMap(
                    new Address(run.index(), run.ordinal()),
                    new Address(run.index(), (long) run.ordinal() + run.count()));
            within.values().forEach(context.ledger()::release);
            within.clear();
        };
        line.forEachDelayed(found);
        line.ready.visit(kept.place.position(), run -> {
            found.accept(run);
            return true;
        });
        return missing.values().stream()
                .sorted(Comparator.comparingLong(Run::readyMs).thenComparingLong(Run::position))
                .toList();
    }

    /** Its turn begins its expiry. */
    private void start(TopicSubscription back, DurablePage.Durable settings, String owner, long leftCount) {
        back.resume(settings, owner, leftCount);
        back.redefine(topic.definition(), true);
        living.touch(back);
        changed.accept(back.line);
    }

    /** Changes nothing. */
    public SubscriptionSurvey survey(SubscriptionSurvey.Query query, long nowMs) {
        TopicSubscription found = living.find(query.name());
        List<DurablePage.Durable> named = found == null ? List.of() : List.of(found.settings());
        KeptSubscription kept = byDeletion.find(query.deletionId());
        if (kept != null) {
            String obstacle = lines.hasRoomFor(kept.settings.line())
                    ? ""
                    : "the topic has " + SelectorIndex.MOST_UNINDEXED + " selectors that are not indexed: delete one";
            long lost = new SubscriptionLoss(kept, topic.definition()).count(lines.peek(kept.settings.line()), nowMs);
            return new SubscriptionSurvey(
                    named, obstacle, lost, kept.bytes(), kept.heapBytes, runsToBringBack(kept), living.nextId);
        }
        return found == null || query.deletionId() != 0
                ? new SubscriptionSurvey(named, "", 0, 0, 0, 0, living.nextId)
                : estimate(found);
    }

    private long runsToBringBack(KeptSubscription kept) {
        TopicLine line = lines.peek(kept.settings.line());
        long delayed = DELAYED_WEIGHT * kept.delayed.runCount();
        if (line == null) {
            return delayed;
        }
        long searched = delayed == 0
                ? 0
                : line.delayedMessages() + new LineVisits(line.ready).between(kept.place.position(), line.ready.end());
        return delayed + searched + new LineVisits(line.ready).toMerge(kept.unread);
    }

    private SubscriptionSurvey estimate(TopicSubscription found) {
        SubscriptionStats stats = found.stats();
        TopicLine line = found.line;
        long[] loose = new long[2];
        if (!found.isDormant()) {
            found.subscription().forEachRun(run -> {
                loose[0] += run.bytes();
                loose[1] += KeptSubscription.RETURNED_HEAP_BYTES;
            });
        }
        long count = line.retains() ? 0 : found.reader().messages() + line.delayedMessages();
        long lineBytes =
                count == 0 ? 0 : line.ready.bytesFrom(found.reader().position()) + line.bytes() - line.ready.bytes();
        long lineHeapBytes = count == 0 ? 0 : (long) ((double) line.heapBytes() * count / line.messages());
        return new SubscriptionSurvey(
                List.of(found.settings()),
                obstacle(found),
                stats.lag() + stats.unacked() + line.delayedMessages(),
                loose[0] + Math.min(line.bytes(), lineBytes),
                KeptSubscription.fixedHeapBytes(found) + loose[1] + lineHeapBytes,
                DELAYED_WEIGHT * line.delayedMessages()
                        + (line.retains()
                                ? 0
                                : new LineVisits(line.ready)
                                        .toTake(found.reader().position())),
                living.nextId);
    }

    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        byDeletion.readOnly().forEach(kept -> kept.forEachRun(wanted, visitor));
    }

    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        byDeletion.all().forEach(kept -> kept.rewrite(wanted, wantedRun, rewriter));
    }

    public void verify() {
        long[] sum = new long[1];
        forEachRun(chunk -> true, run -> sum[0] += run.bytes());
        Check.same(sum[0], bytes, "bytes of deleted subscriptions");
    }

    /** Whether it has state to write, which needs {@link FormatFeature#KEPT_SUBSCRIPTIONS}. */
    public boolean wasUsed() {
        return controlIndex != 0 || !byDeletion.isEmpty();
    }

    public void write(StateWriter out) {
        out.varint(controlIndex);
        byDeletion.write(out, KeptSubscription::write);
    }

    public void read(StateReader in) {
        controlIndex = in.controlIndex(in.varint());
        for (int left = in.count(); left > 0; left--) {
            add(KeptSubscription.read(in, context.ledger()));
        }
    }
}
