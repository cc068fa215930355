package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.SelectorScanRequests;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.MessageSource;
import io.sluice.queuegroups.machine.store.ReadyRuns;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Filters the messages of one subscription by selectors. The machine has no message headers, so the leader scans the
 * messages and logs the result as a {@link SelectorScanCommand}.
 *
 * <p>Each kind of scan has a {@link MatchCursor} with a number, by which the result finds it:
 *
 * <ul>
 *   <li>0: the {@link ListSelectorFilter}, for all that the subscription reads from a message list;
 *   <li>1: the {@link RedriveSelectorScan} of a work queue;
 *   <li>from 2 on: two for each {@link SelectorGroup}, the clients of a work queue that have the same selector;
 *   <li>{@link KeyLookup#MATCH_CURSOR}: the {@link KeyLookup}, which reads the keys that a stream has omitted.
 * </ul>
 *
 * <p><em>Invariants:</em> a client with a selector gets only messages that a scan has reported as matches. After a
 * dispatch, a match cursor requests a scan if a client waits for messages that were not scanned yet.
 */
public final class SelectorFilter {
    private static final int GROUP_HEAP_BYTES = 700;

    /** The maximum number of distinct selectors among the clients of a work queue. */
    private static final int MAX_GROUPS = 2_048;

    private static final int MAX_GROUPS_OF_FORMAT_3 = 256;

    /** How long a pull receive may outlast its wait while the leader scans a backlog for it. */
    static final long PULL_GRACE_MS = 5_000;

    /** Visiting this many selector groups counts as one touched run in the work of a command. It costs no step. */
    private static final int GROUPS_PER_TOUCHED_RUN = 16;
    /**
     * How long a selector group stays after its last pull receive has waited, so that the next one need not scan the
     * backlog again. {@link #MAX_IDLE_GROUPS} can end that time early.
     */
    private static final long IDLE_GROUP_MS = 30_000;

    /** The maximum number of selector groups that stay without clients. */
    private static final int MAX_IDLE_GROUPS = 16;
    /** The number of the redrive's match cursor. */
    private static final int REDRIVE_CURSOR = 1;

    /** This and the next constant are flags in a snapshot. */
    private static final int STALLED = 1;

    private static final int HAS_KEYS = 2;

    private final SubscriptionParts parts;
    /** The selector groups, by their numbers. */
    private final TreeMap<Integer, SelectorGroup> groups = new TreeMap<>();

    /** The positions in the redelivery queue that became deliverable since the last dispatch. */
    private final PositionSpan toRescan = new PositionSpan();

    /** Null unless scans apply a key filter or selector to the subscription's message list. */
    private @Nullable ListSelectorFilter listFilter;
    /** Null unless the source's next messages need keys that their runs omit. */
    private @Nullable KeyLookup keyLookup;
    /**
     * The scan of the current redrive, or null if it needs none. The redrive writes it to snapshots, and restores it.
     */
    private @Nullable RedriveSelectorScan redrive;

    /**
     * Whether the last dispatch left a client without a selector waiting for the source's first message, because the
     * list filter has not scanned that message or its key is not looked up. False while the subscription is paused. The
     * scans of selector groups never set it.
     */
    private boolean stalled;

    private long takenEnd;

    SelectorFilter(SubscriptionParts parts) {
        this.parts = parts;
        parts.redeliveries().collectRescansIn(toRescan);
    }

    private MatchCursor newMatchCursor(int number) {
        GroupContext context = parts.context();
        return new MatchCursor(
                context,
                new SelectorScanRequests.Address(
                        context.tenantId(),
                        context.groupId(),
                        parts.totals().definition().queueId(),
                        parts.returned().subscriptionId(),
                        number));
    }

    /**
     * Sets the key filter and the selector that all messages of the subscription's message list must match. Discards
     * the results of earlier scans, and the looked-up keys. {@link KeyFilter#ALL} with {@link Selector#ALL} ends the
     * filtering.
     */
    public void filterListBy(String filter, Selector selector) {
        closeKeyLookup();
        MatchCursor next = newMatchCursor(0);
        if (listFilter != null) {
            listFilter.matchCursor().setRequesting(false);
            next.continueRoundsOf(listFilter.matchCursor());
        }
        listFilter = filter.equals(KeyFilter.ALL) && selector.isAll()
                ? null
                : new ListSelectorFilter(filter, selector, next);
    }

    /**
     * Returns the longest prefix of the source's first run that can be handled as one: its messages all match or all
     * fail the selector, and have one known key if the queue needs it. Returns null if a scan must come first.
     *
     * <p>Changes replicated state, so a query must not call it. It moves the list filter to the run, as
     * {@link ListSelectorFilter#advanceToScannedPrefix} describes, and opens the key lookup if the run needs one.
     */
    @Nullable
    Run advanceToScannedPrefix(Run next) {
        Run run = listFilter == null ? next : listFilter.advanceToScannedPrefix(next);
        return run == null || !needsKey(run) || rejects(run)
                ? run
                : openKeyLookup().keyedPrefix(run);
    }

    /**
     * Adds the looked-up key to messages that were taken from the start of a run that {@link #advanceToScannedPrefix}
     * returned.
     */
    Run withKey(Run taken) {
        return needsKey(taken) ? Objects.requireNonNull(openKeyLookup().keyedPrefix(taken)) : taken;
    }

    private boolean needsKey(Run run) {
        return run.hasOmittedKeys()
                && parts.totals().order().byKey()
                && !parts.totals().definition().ordersByHeader();
    }

    private KeyLookup openKeyLookup() {
        if (keyLookup == null) {
            keyLookup = new KeyLookup(newMatchCursor(KeyLookup.MATCH_CURSOR));
        }
        return keyLookup;
    }

    void closeKeyLookup() {
        if (keyLookup != null) {
            keyLookup.close();
            keyLookup = null;
        }
    }

    /** Returns whether the subscription must skip a run that {@link #advanceToScannedPrefix} returned. */
    boolean rejects(Run scanned) {
        return listFilter != null && !listFilter.matches(scanned);
    }

    private boolean isUnused() {
        return listFilter == null && keyLookup == null && groups.isEmpty() && takenEnd == 0 && !stalled;
    }

    /**
     * Returns the time up to which the source is known to have had no match. Pull receives whose wait ended by then may
     * get an empty response. The time is at most {@link #PULL_GRACE_MS} ago. Has the side effects of
     * {@link #advanceToScannedPrefix}.
     */
    long scannedUntilMs(MessageSource source) {
        long nowMs = parts.context().nowMs();
        Run next = listFilter == null && keyLookup == null ? null : source.loadNext();
        return next == null || advanceToScannedPrefix(next) != null
                ? nowMs
                : Math.min(nowMs, Math.max(nowMs - PULL_GRACE_MS, next.readyMs() - 1));
    }

    long listHeapBytes() {
        return (listFilter == null ? 0 : listFilter.matchCursor().heapBytes())
                + (keyLookup == null ? 0 : keyLookup.heapBytes());
    }

    long groupsHeapBytes() {
        long bytes = 0;
        for (SelectorGroup each : groups.values()) {
            bytes += GROUP_HEAP_BYTES
                    + StateHeap.bytesOf(each.selector)
                    + each.readyCursor.heapBytes()
                    + each.waitingCursor.heapBytes();
        }
        return bytes;
    }

    boolean isStalled() {
        return stalled;
    }

    /**
     * Returns the position before which clients with selectors may have taken messages from the middle of the source.
     * Returns 0 if no taken message has overtaken a ready one.
     */
    public long takenEnd() {
        return takenEnd;
    }

    /** Returns whether a consumer with a selector may have credit, or a pull receive with a selector waits. */
    boolean hasDemand() {
        return !groups.isEmpty()
                && groups.values().stream()
                        .anyMatch(group -> !group.readyConsumers.isEmpty() || !group.pulls.isEmpty());
    }

    /** Returns the group of the selector, which may have no clients, or null if there is none. */
    private @Nullable SelectorGroup find(Selector selector) {
        return groups.values().stream()
                .filter(each -> each.selector.equals(selector))
                .findFirst()
                .orElse(null);
    }

    public int maxSelectors() {
        return parts.context().shard().has(FormatFeature.LARGE_SELECTORS) ? MAX_GROUPS : MAX_GROUPS_OF_FORMAT_3;
    }

    /**
     * Returns whether a client may use the selector: fewer than {@link #maxSelectors} groups have clients, or the
     * selector already has a group, even one without clients.
     */
    public boolean hasCapacityFor(Selector selector) {
        return groups.values().stream().filter(each -> !each.isIdle()).count() < maxSelectors() || has(selector);
    }

    /** Returns whether the selector has a group, even one that has no clients any more. */
    public boolean has(Selector selector) {
        return find(selector) != null;
    }

    /**
     * Puts a new consumer of a work queue into the group of its selector. Must be called before the consumer is added
     * to the subscription.
     */
    public void addConsumer(Subscriber subscriber, Selector selector) {
        findOrOpenGroup(selector).join(subscriber);
    }

    /**
     * Returns the list in which a new pull receive with that selector waits. Creates the selector's group if necessary,
     * and restarts its {@link #IDLE_GROUP_MS}.
     */
    WaitingPulls openPullsOf(Selector selector) {
        SelectorGroup group = findOrOpenGroup(selector);
        group.idleUntilMs = parts.context().nowMs() + IDLE_GROUP_MS;
        return group.pulls;
    }

    void forEachPulls(Consumer<WaitingPulls> visitor) {
        groups.values().forEach(group -> visitor.accept(group.pulls));
    }

    int pullCount() {
        return groups.isEmpty()
                ? 0
                : groups.values().stream().mapToInt(each -> each.pulls.size()).sum();
    }

    /**
     * Removes all waiting pull receives with a selector, and then all groups without consumers.
     *
     * @param closed receives the client of each removed request
     */
    void closePulls(Consumer<ClientKey> closed) {
        for (SelectorGroup group : groups.values()) {
            group.pulls.clear(closed);
            group.idleUntilMs = 0;
        }
        closeIdle();
    }

    /**
     * Sends empty responses to the pull receives whose wait is over, unless a scan for their selector is running. Also
     * restarts {@link #IDLE_GROUP_MS} for the groups with waiting requests. Runs before a dispatch, unless the previous
     * one is unfinished.
     */
    void endPastWaits(Pulls pulls) {
        for (SelectorGroup group : groups.values()) {
            if (!group.pulls.isEmpty()) {
                group.idleUntilMs = parts.context().nowMs() + IDLE_GROUP_MS;
            }
            if (!group.isScanning()) {
                group.pulls.expire(parts.context().nowMs() - 1, pulls::respondEmpty);
            }
        }
    }

    /**
     * Sends empty responses to the pull receives whose wait is over and for which the scans have found nothing, or have
     * taken longer than {@link #PULL_GRACE_MS}. Then removes idle groups. Must be called after {@link #requestScans}.
     */
    void endScannedWaits(Pulls pulls, MessageSource source) {
        for (SelectorGroup group : groups.values()) {
            long nowMs = parts.context().nowMs();
            long scannedMs = group.advanceGoal(((ReadyRuns) source).endPosition(), nowMs);
            group.pulls.expire(scannedMs, pulls::respondEmpty);
        }
        closeIdle();
    }

    /** Removes the groups without clients, except for the most recently used ones whose time has not run out. */
    private void closeIdle() {
        if (groups.isEmpty()) {
            return;
        }
        List<SelectorGroup> idle = groups.values().stream()
                .filter(SelectorGroup::isIdle)
                .sorted(Comparator.comparingLong(each -> -each.idleUntilMs))
                .toList();
        for (int i = 0; i < idle.size(); i++) {
            SelectorGroup group = idle.get(i);
            if (i >= MAX_IDLE_GROUPS || group.idleUntilMs <= parts.context().nowMs()) {
                group.readyCursor.setRequesting(false);
                group.waitingCursor.setRequesting(false);
                groups.remove(group.number);
            }
        }
    }

    /** Returns when a pull receive with a selector times out or an idle group is removed, or {@link Run#NEVER}. */
    long nextDueMs() {
        long dueMs = Run.NEVER;
        for (SelectorGroup group : groups.values()) {
            dueMs = Math.min(dueMs, group.nextDueMs());
        }
        return dueMs;
    }

    /**
     * Starts the scan for a redrive, and cancels that of an earlier redrive.
     *
     * @return null if the selector matches all messages, so that no scan is needed
     */
    public @Nullable RedriveSelectorScan startRedriveScan(Selector selector, RedriveSelectorScan.Backlog backlog) {
        if (redrive != null) {
            redrive.matchCursor.setRequesting(false);
        }
        redrive = selector.isAll() ? null : new RedriveSelectorScan(selector, newMatchCursor(REDRIVE_CURSOR), backlog);
        return redrive;
    }

    /** Returns the group of the selector. Creates it under the lowest free number if there is none. */
    private SelectorGroup findOrOpenGroup(Selector selector) {
        if (groups.isEmpty()) {
            toRescan.clear();
        }
        SelectorGroup known = find(selector);
        int free = 1;
        while (known == null && groups.containsKey(free)) {
            free++;
        }
        return known == null ? openGroup(free, selector) : known;
    }

    private SelectorGroup openGroup(int number, Selector selector) {
        SelectorGroup group = new SelectorGroup(number, selector, parts.redeliveries(), this::newMatchCursor);
        groups.put(number, group);
        return group;
    }

    void removeConsumer(Subscriber subscriber) {
        SelectorGroup group = subscriber.selectorGroup;
        if (group != null) {
            group.readyConsumers.remove(subscriber);
            group.members.remove(subscriber);
            closeIdle();
        }
    }

    /**
     * Delivers the known matches to the clients with selectors, and returns the number of steps that are left, which
     * can be negative.
     *
     * @param pulls null if the subscription never had a pull receive
     * @param oneAtATime reports {@link Dispatcher#deliversOneAtATime}: if true, only the redelivery queue is served,
     *     with one message, and only while no other message is checked out
     * @param onlyPulls whether the caller serves the consumers itself, by their priorities
     */
    int serve(
            MessageSource source,
            UnsettledRunLimit runLimit,
            @Nullable Pulls pulls,
            BooleanSupplier oneAtATime,
            int steps,
            boolean onlyPulls) {

        SelectiveDelivery delivery = new SelectiveDelivery(parts, runLimit, oneAtATime, steps);
        for (SelectorGroup group : groups.values()) {
            if (pulls != null) {
                delivery.servePulls(group, (ReadyRuns) source, pulls);
            }
            if (!onlyPulls) {
                delivery.serve(group, (ReadyRuns) source);
            }
        }
        parts.context().shard().countTouchedRuns(groups.size() / GROUPS_PER_TOUCHED_RUN);
        return finish(delivery);
    }

    Collection<SelectorGroup> groups() {
        return groups.values();
    }

    /** Returns an empty set of pending scans for one dispatch. */
    PendingScans newPendingScans(ReadyRuns source) {
        return new PendingScans(toRescan, parts.totals().keepsExpired() ? 0 : source.endPosition());
    }

    /** Records a finished delivery to clients with selectors, and returns the number of steps that are left. */
    int finish(SelectiveDelivery delivery) {
        takenEnd = Math.max(takenEnd, delivery.takenEnd());
        return delivery.stepsLeft();
    }

    /**
     * Requests the scans that the clients need next, and cancels the others, except that of a redrive. Also updates
     * {@link #stalled} and {@link #takenEnd()}. Runs after each dispatch.
     *
     * @param hasDemand whether a client without a selector of its own can take messages
     * @param paused whether the subscription delivers nothing now; its clients then need no scan
     */
    void requestScans(MessageSource source, boolean hasDemand, boolean paused) {
        if (isUnused()) {
            return;
        }
        Run next = source.loadNext();
        takenEnd = next != null && next.position() < takenEnd ? takenEnd : 0;
        stalled = hasDemand && !paused && next != null && advanceToScannedPrefix(next) == null;
        boolean awaitsKey =
                stalled && next != null && (listFilter == null || listFilter.advanceToScannedPrefix(next) != null);
        if (listFilter != null) {
            listFilter.matchCursor().setRequesting(stalled && !awaitsKey);
        }
        if (next != null && awaitsKey) {
            openKeyLookup().requestFrom(next.position());
        } else if (keyLookup != null && (next == null || !keyLookup.hasKeyAt(next.position()))) {
            closeKeyLookup();
        }
        for (SelectorGroup group : groups.values()) {
            if (!toRescan.isEmpty()) {
                group.nextPass.add(toRescan.start(), toRescan.end());
            }
            group.requestScans(((ReadyRuns) source).endPosition(), paused);
        }
        toRescan.clear();
    }

    /** Returns what the leader must scan for the match cursor with that number, or null if it requests no scan. */
    @Nullable
    SelectorScanTask scanTask(int matchCursor, MessageSource source) {
        if (keyLookup != null && matchCursor == KeyLookup.MATCH_CURSOR) {
            return keyLookup.scanTask(source);
        }
        if (redrive != null && matchCursor == REDRIVE_CURSOR) {
            return redrive.scanTask();
        }
        SelectorGroup group = groups.get(matchCursor / 2);
        if (group != null) {
            return group.scanTask(matchCursor, (ReadyRuns) source);
        }
        return listFilter == null || matchCursor != 0 ? null : listFilter.scanTask((ListCursor) source);
    }

    /**
     * Passes each scan result of the command to its match cursor, and ignores those whose cursor no longer exists.
     * Frees the sticky keys whose next message has failed their owner's selector.
     */
    public void accept(SelectorScanCommand command) {
        command.others().forEach(this::accept);
        SelectorGroup group = groups.get(command.matchCursor() / 2);
        if (group != null) {
            long scannedEnd = group.waitingCursor.scannedEnd();
            group.matchCursor(command.matchCursor()).accept(command);
            group.freeRejectedKeys(scannedEnd, toRescan, parts.context());
        } else if (redrive != null && command.matchCursor() == REDRIVE_CURSOR) {
            redrive.matchCursor.accept(command);
        } else if (listFilter != null && command.matchCursor() == 0) {
            listFilter.matchCursor().accept(command);
        } else if (keyLookup != null && command.matchCursor() == KeyLookup.MATCH_CURSOR) {
            keyLookup.accept(command);
        }
    }

    void write(StateWriter out) {
        out.bool(isUnused());
        if (isUnused()) {
            return;
        }
        out.u8((stalled ? STALLED : 0) | (keyLookup == null ? 0 : HAS_KEYS));
        if (keyLookup != null) {
            keyLookup.write(out);
        }
        out.varint(takenEnd);
        (groups.isEmpty() ? new PositionSpan() : toRescan).write(out);
        out.bool(listFilter != null);
        if (listFilter != null) {
            listFilter.write(out);
        }
        out.varint(groups.size());
        groups.forEach((number, group) -> {
            out.varint(number);
            out.string(group.selector.text());
            group.write(out);
        });
    }

    /** Reads the state from a snapshot. The consumers and the redelivery queue must be restored already. */
    void read(StateReader in, Map<ClientKey, Subscriber> subscribers) {
        if (in.bool()) {
            return;
        }
        int flags = in.u8();
        stalled = (flags & STALLED) != 0;
        if ((flags & HAS_KEYS) != 0) {
            openKeyLookup().read(in);
        }
        takenEnd = in.varint();
        toRescan.clear();
        toRescan.read(in);
        listFilter = in.bool() ? ListSelectorFilter.read(in, newMatchCursor(0)) : null;
        for (int left = in.count(); left > 0; left--) {
            openGroup((int) in.varint(), Selector.parse(in.string())).read(in, subscribers);
        }
    }
}
