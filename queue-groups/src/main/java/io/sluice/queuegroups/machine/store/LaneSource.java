package io.sluice.queuegroups.machine.store;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.PriorityLevels.Rule;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ready messages of a work queue with priorities or fairness keys. Each priority or key has a {@link Lane}, which
 * keeps its messages in the order in which they became ready; beyond {@link #MAX_LANES}, keys share lanes. The
 * {@link LaneScheduler} chooses the next lane. {@code UndeliveredMessages} creates the instance, and keeps it after the
 * option was removed, until the lanes are empty.
 *
 * <p>Requeued messages are stored in {@code RequeuedMessages}, which calls {@link #setFirstRequeued} so that they take
 * part in the scheduling of their lane.
 *
 * <p>When the queue's definition changes, messages may have to move to other lanes. They wait in {@link UnsortedRuns}
 * until they are <em>sorted</em> into those lanes, which happens in steps. New messages wait behind them. The sums of
 * this class include the unsorted messages, but no requeued or unacked ones.
 *
 * <p><em>Invariant:</em> a lane exists as long as it has a ready message, an unacked one, or a requeued one that can be
 * delivered.
 */
public final class LaneSource implements ReadyRuns {
    /**
     * The number of lanes at which a queue stops creating one for each fairness key. Further keys share a few lanes.
     */
    public static final int MAX_LANES = 4_096;

    /**
     * A value of {@code ageMs}: the queue no longer uses lanes, and the messages that are in them leave by position.
     */
    public static final long BY_POSITION = Long.MAX_VALUE;

    /**
     * The number of lanes that a tenant may have in a shard. Beyond it, only a queue with fewer than
     * {@link #SHARED_LANES} lanes gives a new key its own lane.
     */
    private static final int MAX_TENANT_LANES = 4 * MAX_LANES;

    /** The lane of messages that specify no priority. */
    public static final int MEDIUM_LANE = Lane.idOfPriority(Lane.MEDIUM_PRIORITY);

    /** The number of lanes that further keys share once a limit of lanes is reached. */
    private static final int SHARED_LANES = 64;

    /**
     * The number of runs in a chunk. It is small because there are many lanes, and each keeps up to a chunk decoded.
     */
    private static final int CHUNK_RUNS = 16;

    private final TenantLedger ledger;
    private final Int2ObjectLinkedOpenHashMap<Lane> lanes = new Int2ObjectLinkedOpenHashMap<>(2);
    private final LaneScheduler scheduler;
    private final UnsortedRuns unsorted = new UnsortedRuns();

    /** Returns a run with its lane set. */
    private UnaryOperator<Run> sorter = UnaryOperator.identity();

    /** Whether the fixed limit of the format versions before {@link FormatFeature#PAUSED_WORK} applies. */
    private boolean hasSortingLimit = true;

    private long messages;
    private long bytes;
    private long overheadBytes;
    private long minExpiryMs = Run.NEVER;
    private long minTtlFromMs = Run.NEVER;

    private LaneSource(TenantLedger ledger, LaneScheduler scheduler) {
        this.ledger = ledger;
        this.scheduler = scheduler;
    }

    /**
     * Creates the lanes of a queue.
     *
     * @param ageMs by how much each priority level moves a message ahead; 0 for fair queuing. See {@link LaneScheduler}
     * @param ready the messages that are already ready. Unless it is empty, this deque itself becomes lane 0, which is
     *     counted in the ledger
     */
    public LaneSource(TenantLedger ledger, long ageMs, PriorityLevels levels, RunDeque ready) {
        this(ledger, new LaneScheduler(ageMs, levels));
        if (!ready.isEmpty()) {
            messages = ready.messages();
            bytes = ready.bytes();
            overheadBytes = ready.overheadBytes();
            minExpiryMs = ready.minExpiryMs();
            minTtlFromMs = ready.minTtlFromMs();
            reindex(addLane(new Lane(0, scheduler.beginSlice(), withSmallChunks(ready))));
        }
    }

    /** Returns the id of the lane for a priority: the priority plus one. */
    public static int laneIdOf(int priority) {
        return Lane.idOfPriority(priority);
    }

    /** Changes how lanes are scheduled. Messages stay in their lanes. */
    public void redefine(long newAgeMs, PriorityLevels newLevels) {
        scheduler.redefine(newAgeMs, newLevels);
        List.copyOf(lanes.values()).forEach(this::reindex);
    }

    @Override
    public long messages() {
        return messages;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long overheadBytes() {
        return overheadBytes;
    }

    @Override
    public long firstExpiryMs(Ttl ttl) {
        return Math.min(ttl.ownExpiryMs(minExpiryMs), ttl.queueExpiryMs(minTtlFromMs));
    }

    public int laneCount() {
        return lanes.size();
    }

    @Override
    public void add(Run run) {
        if (unsorted.isEmpty()) {
            addToLane(run);
        } else {
            unsorted.addLast(run);
        }
        addToSums(run, 1);
        minExpiryMs = Math.min(minExpiryMs, run.expiryMs());
        minTtlFromMs = Math.min(minTtlFromMs, run.ttlFromMs());
    }

    /** Appends the run to the lane that the sorter chooses, or to a shared lane if no further lane may be created. */
    private void addToLane(Run run) {
        Run sorted = sorter.apply(run);
        Lane lane = chooseOrCreateLane(sorted.lane());
        lane.ready.add(sorted.inLane(lane.id));
        reindex(lane);
    }

    /** Sets the function that chooses the lane of each run that is added or sorted. */
    public void sortBy(UnaryOperator<Run> newSorter) {
        sorter = newSorter;
    }

    /**
     * Takes all ready messages out of their lanes, and sorts the oldest into their new lanes at once; see
     * {@link UnsortedRuns#takeSome}. Ticks and deliveries sort the rest. Meanwhile only sorted messages are scheduled.
     */
    public void sortAgain() {
        unsort();
        unsorted.takeSome(this::addToLane);
    }

    /** Moves all ready messages from their lanes to the unsorted ones. */
    public void unsort() {
        for (Lane lane : List.copyOf(lanes.values())) {
            unsorted.lists().add(withSmallChunks(lane.ready.takeAll()));
            reindex(lane);
        }
        unsorted.removeEmpty();
    }

    /**
     * Ends the sorting without loading a run: each unsorted deque becomes a lane as it is. That keeps the order only
     * {@link #BY_POSITION}. The consolidated and the longest deques get the low ids, which are {@link #pageable}.
     */
    public void endSorting() {
        unsorted.lists()
                .sort(Comparator.comparing(RunDeque::hasPagedRuns)
                        .thenComparingLong(RunDeque::messages)
                        .reversed());
        int id = 0;
        for (RunDeque list : unsorted.lists()) {
            while (!getOrCreateLane(id).ready.isEmpty()) {
                id++;
            }
            Lane lane = lanes.get(id);
            lane.ready = list;
            reindex(lane);
        }
        unsorted.lists().clear();
    }

    /**
     * Sets whether unsorted messages wait until the leader has read their lanes from their headers. A message that is
     * needed before then keeps its previous lane. {@link #write} does not store this setting, so the caller restores
     * it.
     */
    public void awaitLanes(boolean awaits) {
        unsorted.awaitLanes(awaits);
    }

    /** Returns whether a tick can sort messages now. */
    public boolean canSort() {
        return !unsorted.isEmpty() && !unsorted.awaitsLanes() && !isSortingAtHeapLimit();
    }

    /**
     * Returns whether ticks must stop sorting until consumers have shortened the lanes. Sorting loads paged runs into
     * the heap, where lanes keep them; see {@link UnsortedRuns#hasReachedHeapLimit}.
     */
    public boolean isSortingAtHeapLimit() {
        return hasSortingLimit && unsorted.hasReachedHeapLimit(messages);
    }

    /** Ends {@link #isSortingAtHeapLimit}, in a shard whose leader pauses the sorting at the tenant's heap limit. */
    public void liftSortingLimit() {
        hasSortingLimit = false;
    }

    /** Returns whether unsorted messages, or the messages of priorities, are consolidated. */
    public boolean hasPagedRuns() {
        return Stream.concat(unsorted.lists().stream(), priorityLanes().map(lane -> lane.ready))
                .anyMatch(RunDeque::hasPagedRuns);
    }

    /** Returns the lanes that can be consolidated, by their list id. Paging changes no sum and no rank of a lane. */
    public Map<Long, Pageable> pageable() {
        Map<Long, Pageable> byId = new LinkedHashMap<>();
        priorityLanes().forEach(lane -> byId.put(IndexPageCommand.listIdOfLane(lane.id), lane.ready));
        return byId;
    }

    /** Applies a relocation to the ready messages of one lane, if it exists. That changes no sum and no rank either. */
    public void relocate(int laneId, Relocation relocation) {
        Lane lane = lanes.get(laneId);
        if (lane != null) {
            WorkBudget unlimited = new WorkBudget(Integer.MAX_VALUE);
            lane.ready.rewrite(relocation::mayAffect, relocation::mayAffect, relocation, unlimited);
        }
    }

    /** Returns the lanes of priorities, and lane 0, which has the messages from before and after the use of lanes. */
    private Stream<Lane> priorityLanes() {
        return lanes.values().stream().filter(lane -> lane.id >= 0 && lane.id <= Lane.LAST_PRIORITY_ID);
    }

    public List<RunDeque> unsortedLists() {
        return unsorted.lists();
    }

    public long unsortedMessages() {
        return unsorted.messages();
    }

    /**
     * Sorts the oldest unsorted messages into the lanes that the leader has determined. Stops at the first message
     * whose position {@code laneIds} does not cover.
     *
     * @param laneIds the lane of each message, from {@code position} on
     */
    public void sort(long position, List<Integer> laneIds) {
        unsorted.takeIntoLanes(position, laneIds, this::addToLane);
    }

    /** Sorts the oldest unsorted messages with the sorter, within the budget. */
    public void sort(WorkBudget budget) {
        if (!unsorted.isEmpty()) {
            unsorted.take(budget, Run::count, this::addToLane);
        }
    }

    private void addToSums(Run run, int sign) {
        messages += (long) sign * run.count();
        bytes += sign * run.bytes();
        overheadBytes += sign * run.overheadBytes();
        minExpiryMs = messages == 0 ? Run.NEVER : minExpiryMs;
        minTtlFromMs = messages == 0 ? Run.NEVER : minTtlFromMs;
    }

    /**
     * Returns the lane with this id, and creates it if necessary. Returns one of the {@link #SHARED_LANES} instead if a
     * new lane would exceed a limit, except for the lane of a priority in a queue with more than the standard
     * priorities.
     */
    private Lane chooseOrCreateLane(int id) {
        PriorityLevels levels = scheduler.levels();
        boolean full = lanes.size() >= MAX_LANES || lanes.size() >= SHARED_LANES && ledger.lanes() >= MAX_TENANT_LANES;
        // A queue with more than the standard priorities can have many lanes, but its priorities must not share one.
        boolean isLevel = id >= 1 && id <= laneIdOf(levels.max()) && levels.max() > PriorityLevels.STANDARD.max();
        return getOrCreateLane(full && !isLevel && !lanes.containsKey(id) ? 1 + Math.floorMod(id, SHARED_LANES) : id);
    }

    private Lane getOrCreateLane(int id) {
        Lane lane = lanes.get(id);
        return lane == null ? addLane(new Lane(id, scheduler.beginSlice(), withSmallChunks(new RunDeque()))) : lane;
    }

    private static RunDeque withSmallChunks(RunDeque ready) {
        ready.sealEvery(CHUNK_RUNS);
        return ready;
    }

    private Lane addLane(Lane lane) {
        lanes.put(lane.id, lane);
        ledger.addLanes(1);
        return lane;
    }

    /** Returns the id of the lane that delivers next. Some lane must have a message to deliver. */
    public int nextLaneId() {
        return scheduler.next().id;
    }

    /** Returns how many messages the next lane may deliver; see {@link LaneScheduler#sliceMessages}. */
    public long sliceMessages() {
        return scheduler.sliceMessages();
    }

    /**
     * Returns the first run of the next lane, shortened to the lane's slice. Returns null if that lane has only
     * requeued messages, or if there is no next lane. If no lane can deliver, first sorts some unsorted messages.
     */
    @Override
    public @Nullable Run loadNext() {
        if (scheduler.isEmpty() && !unsorted.isEmpty()) {
            unsorted.takeSome(this::addToLane);
        }
        Run run = scheduler.isEmpty() ? null : scheduler.next().ready.loadNext();
        return run == null ? null : run.first((int) Math.min(run.count(), sliceMessages()));
    }

    /**
     * Takes from the next lane, and marks that lane as served. Does not apply the lane's slice, so {@code n} must not
     * exceed the count of the run from {@link #loadNext}.
     */
    @Override
    public Run take(int n) {
        Lane lane = scheduler.next();
        lane.servedAt = scheduler.beginSlice();
        return take(lane, n);
    }

    /**
     * Marks the lane as just served, after a delivery of its requeued messages. In fair queuing, it then goes behind
     * the other lanes with as many unacked messages.
     */
    public void markServed(int laneId) {
        Lane lane = getOrCreateLane(laneId);
        lane.servedAt = scheduler.beginSlice();
        reindex(lane);
    }

    private Run take(Lane lane, int n) {
        Run run = lane.ready.take(n);
        addToSums(run, -1);
        if (scheduler.levels().rule() == Rule.SHARE) {
            scheduler.advanceSharePhase(n);
            Lane high = lanes.get(LaneScheduler.HIGH_LANE);
            if (high != null && high.id != lane.id) {
                reindex(high);
            }
        }
        reindex(lane);
        return run;
    }

    /**
     * Returns the first messages of the lane that {@link LaneScheduler#laneToDropFrom} chooses, or null if there are no
     * messages. If no lane has a ready message, first sorts some unsorted ones.
     */
    @Override
    public @Nullable Run loadNextToDrop() {
        if (messages == 0) {
            return null;
        }
        if (scheduler.shortestFirst(lanes.values()).isEmpty()) {
            unsorted.takeSome(this::addToLane);
        }
        Lane lane = scheduler.laneToDropFrom(lanes.values());
        Run run = Objects.requireNonNull(lane.ready.loadNext());
        return run.first((int) Math.min(run.count(), scheduler.maxDropMessages(lanes.values())));
    }

    @Override
    public Run drop(int n) {
        return take(scheduler.laneToDropFrom(lanes.values()), n);
    }

    /** Adds to the number of the lane's messages that are checked out. A negative value subtracts from it. */
    public void addUnacked(int laneId, long delta) {
        Lane lane = getOrCreateLane(laneId);
        lane.unacked += delta;
        reindex(lane);
    }

    /**
     * Sets the publish time of the lane's oldest requeued message that can be delivered, and reschedules the lane. A
     * lane with such a message can become the next lane even if it has no ready messages.
     *
     * @param publishedMs {@link Run#NEVER} if the lane has no such message
     */
    public void setFirstRequeued(int laneId, long publishedMs) {
        Lane lane = getOrCreateLane(laneId);
        lane.requeuedPublishedMs = publishedMs;
        reindex(lane);
    }

    /** Updates the scheduler, and removes the lane if it has no messages left. Call it after every change of a lane. */
    private void reindex(Lane lane) {
        scheduler.reindex(lane);
        if (!lane.hasDeliverable() && lane.unacked == 0) {
            lanes.remove(lane.id);
            ledger.addLanes(-1);
        }
    }

    @Override
    public Iterable<RunDeque> lists() {
        return Stream.concat(lanes.values().stream().map(lane -> lane.ready), unsorted.lists().stream())
                .toList();
    }

    @Override
    public boolean rewrite(
            Predicate<Chunk> chunkFilter, Predicate<Run> runFilter, RunDeque.Rewriter rewriter, WorkBudget budget) {
        long oldMinExpiryMs = minExpiryMs;
        changeLists(lists(), list -> list.rewrite(chunkFilter, runFilter, rewriter, budget));
        minExpiryMs = budget.exhausted() ? Math.min(oldMinExpiryMs, minExpiryMs) : minExpiryMs;
        return !budget.exhausted();
    }

    @Override
    public void rewriteAndSplit(Predicate<Chunk> chunkFilter, Predicate<Run> runFilter, RunDeque.Rewriter rewriter) {
        Stream<RunDeque> sorted = lanes.values().stream()
                .sorted(Comparator.comparingInt(lane -> -lane.id))
                .map(lane -> lane.ready);
        changeLists(
                Stream.concat(sorted, unsorted.lists().stream()).toList(),
                list -> list.rewriteAndSplit(chunkFilter, runFilter, rewriter));
    }

    @Override
    public long endPosition() {
        long end = 0;
        for (RunDeque list : lists()) {
            end = Math.max(end, list.endPosition());
        }
        return end;
    }

    /** Applies a change to every deque, and then recomputes the sums and the order of the lanes. */
    private void changeLists(Iterable<RunDeque> all, Consumer<RunDeque> change) {
        messages = 0;
        bytes = 0;
        overheadBytes = 0;
        minExpiryMs = Run.NEVER;
        minTtlFromMs = Run.NEVER;
        for (RunDeque list : all) {
            change.accept(list);
            messages += list.messages();
            bytes += list.bytes();
            overheadBytes += list.overheadBytes();
            minExpiryMs = Math.min(minExpiryMs, list.minExpiryMs());
            minTtlFromMs = Math.min(minTtlFromMs, list.minTtlFromMs());
        }
        List.copyOf(lanes.values()).forEach(this::reindex);
        unsorted.removeEmpty();
    }

    @Override
    public void drainTo(Consumer<RunDeque> receiver) {
        unsorted.lists().forEach(receiver);
        unsorted.lists().clear();
        for (Lane lane : List.copyOf(lanes.values())) {
            receiver.accept(lane.ready.takeAll());
            reindex(lane);
        }
        messages = 0;
        bytes = 0;
        overheadBytes = 0;
        minExpiryMs = Run.NEVER;
        minTtlFromMs = Run.NEVER;
    }

    /**
     * Subtracts the lanes from the tenant's ledger, and releases no messages. Call it before this object is discarded.
     */
    public void close() {
        ledger.addLanes(-lanes.size());
    }

    /** Returns the statistics of at most {@code max} lanes: those whose oldest ready message has waited longest. */
    public List<LaneStats> longestWaiting(int max) {
        return lanes.values().stream()
                .filter(lane -> lane.length > 0)
                .map(LaneSource::stats)
                .sorted(Comparator.comparingLong(LaneStats::oldestMs).thenComparingLong(LaneStats::position))
                .limit(max)
                .toList();
    }

    private static LaneStats stats(Lane lane) {
        Run first = Objects.requireNonNull(lane.ready.first());
        return new LaneStats(first.position(), first.publishedMs(), lane.length, lane.unacked);
    }

    /**
     * The statistics of one lane.
     *
     * @param position the position of the oldest ready message
     * @param oldestMs when that message was published
     */
    public record LaneStats(long position, long oldestMs, long ready, long unacked) {}

    /**
     * Checks the sums and the order of the lanes.
     *
     * @param out the number of checked-out messages, by lane id
     */
    public void verify(Map<Integer, Long> out) {
        long[] sums = new long[2];
        for (RunDeque list : lists()) {
            sums[0] += list.messages();
            sums[1] += list.bytes();
        }
        for (Lane lane : lanes.values()) {
            Check.same(out.getOrDefault(lane.id, 0L), lane.unacked, "unacked messages of a lane");
            Check.that(lane.hasDeliverable() || lane.unacked > 0, "a lane is left over");
            scheduler.verify(lane);
        }
        Check.same(sums[0], messages, "messages in lanes");
        Check.same(sums[1], bytes, "bytes in lanes");
    }

    @Override
    public void write(StateWriter out) {
        scheduler.write(out);
        out.i64(minExpiryMs);
        if (out.has(FormatFeature.LIVE_OPTIONS)) {
            out.i64(minTtlFromMs);
            unsorted.write(out);
        }
        if (out.has(FormatFeature.PAUSED_WORK)) {
            out.bool(hasSortingLimit);
        }
        out.varint(lanes.size());
        for (Lane lane : lanes.values()) {
            out.i32(lane.id);
            out.varint(lane.servedAt);
            lane.ready.write(out);
        }
    }

    /**
     * Reads the lanes from a snapshot. Lanes without ready messages are kept, because the caller reports their unacked
     * and requeued messages afterwards.
     */
    public static LaneSource read(StateReader in, TenantLedger ledger, PriorityLevels levels) {
        LaneSource source = new LaneSource(ledger, LaneScheduler.read(in, levels));
        long minExpiryMs = in.i64();
        if (in.has(FormatFeature.LIVE_OPTIONS)) {
            source.minTtlFromMs = in.i64();
            source.unsorted.read(in, ledger.pages(), LaneSource::withSmallChunks);
        }
        source.hasSortingLimit = !in.has(FormatFeature.PAUSED_WORK) || in.bool();
        for (int left = in.count(); left > 0; left--) {
            Lane lane =
                    source.addLane(new Lane(in.i32(), in.varint(), withSmallChunks(RunDeque.read(in, ledger.pages()))));
            if (!lane.ready.isEmpty()) {
                source.reindex(lane);
            }
        }
        for (RunDeque list : source.lists()) {
            source.messages += list.messages();
            source.bytes += list.bytes();
            source.overheadBytes += list.overheadBytes();
        }
        source.minExpiryMs = minExpiryMs;
        return source;
    }
}
