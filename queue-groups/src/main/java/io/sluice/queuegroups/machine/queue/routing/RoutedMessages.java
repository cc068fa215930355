package io.sluice.queuegroups.machine.queue.routing;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Routing;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.exchange.RouteSearch;
import io.sluice.queuegroups.machine.exchange.RoutingRefusal;
import io.sluice.queuegroups.machine.queue.PartitionOutboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.WorkQueue;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes the messages of one command through exchanges, and stores them in their queues. Adjacent messages with the
 * same queues are stored together. {@code RoutingCommands} creates an instance for each routed publish, and
 * {@link DeadLetterForward} for each FORWARD of dead letters.
 *
 * <p><em>Invariants:</em> a message is stored once in the log; its <em>copies</em> in the queues refer to it. A
 * published message reaches all its queues or none, except for full queues that refuse only their own copy. For dead
 * letters, see {@link #storeDeadLetter}.
 */
public final class RoutedMessages {
    /**
     * The refusal for a message that must wait: a routing budget is used up, or one of its queues is closed for now.
     * The scanner has not advanced past the message.
     */
    public static final RoutingRefusal RETRY_LATER = new RoutingRefusal(ErrorCode.UNAVAILABLE, "");

    /**
     * How many queues a command may reach before further work queues leave their deliveries to ticks, between the
     * commands of other tenants. Messages that would expire before the next tick are still delivered at once.
     */
    private static final int MAX_IMMEDIATE_QUEUES = 64;

    /** The charge for a message's bytes covers the visit of one exchange and one binding, and also the first queue. */
    private static final int FREE_VISITS = 2;

    private static final int VISIT_STEPS = 12;
    private static final int QUEUE_STEPS = 300;
    private static final int RUN_STEPS = 60;
    private static final int MESSAGE_STEPS = 5;
    private static final int DELIVERY_STEPS = 500;

    private final GroupContext context;
    private final Queues queues;
    private final MessageScanner scanner;
    private final ByteBuffer entry;
    private final RoutingBudget budget;
    private final Set<Queue> reached = new LinkedHashSet<>();
    /** One search for each message that has an outcome, followed by those of the messages that are being tried. */
    private final List<RouteSearch> searches = new ArrayList<>();

    private @Nullable RouteSearch lastSearch;
    private @Nullable Routing lastRouting;

    /** How many messages did not fit together, and remain to be tried one by one. */
    private int singlesLeft;

    /**
     * The common outcome of the next {@code count} messages.
     *
     * @param count 0 if the next message must wait, with the refusal {@link #RETRY_LATER}
     * @param refusal null if they were stored or planned; it has the code {@code NO_ROUTE} if they match no queue. If a
     *     full queue refused only its own copy, the message is in the other queues despite the refusal
     */
    public record BatchOutcome(int count, @Nullable RoutingRefusal refusal) {
        public boolean isUnrouted() {
            return refusal != null && refusal.code() == ErrorCode.NO_ROUTE;
        }
    }

    /**
     * Creates the router for one command.
     *
     * @param budget the command's budget, which the caller charges to the tenant afterwards
     */
    public RoutedMessages(
            GroupContext context, Queues queues, MessageScanner scanner, ByteBuffer entry, RoutingBudget budget) {
        this.context = context;
        this.queues = queues;
        this.scanner = scanner;
        this.entry = entry;
        this.budget = budget;
    }

    /**
     * Stores or refuses up to {@code max} of the next messages, and advances the scanner past them. The caller repeats
     * the call for the rest.
     *
     * @param flags the union of the messages' flags
     */
    public BatchOutcome store(Routing routing, int max, int flags) {
        if (!budget.tryContinue()) {
            return new BatchOutcome(0, RETRY_LATER);
        }
        RouteSearch search = search(routing, scanner.offset(), true);
        int doneCount = searches.size();
        searches.add(search);
        List<Queue> targets = targets(search);
        boolean singly = singlesLeft > 0 || targets.stream().anyMatch(this::checksEachMessage);
        int count = singly ? 1 : countWithSameRoute(routing, search, max);
        RoutingRefusal refusal = targets.isEmpty() ? unrouted(routing, search) : storeIn(targets, count, flags);
        if (RETRY_LATER.equals(refusal)) {
            searches.subList(doneCount, searches.size()).clear();
            return new BatchOutcome(0, RETRY_LATER);
        }
        if (refusal != null && count > 1 && !targets.isEmpty()) {
            singlesLeft = count;
            count = 1;
            refusal = storeIn(targets, 1, flags);
        }
        searches.subList(doneCount + count, searches.size()).clear();
        singlesLeft = Math.max(0, singlesLeft - 1);
        scanner.skip(count);
        return new BatchOutcome(count, refusal);
    }

    /**
     * As {@link #store}, for an atomic publish: it stores nothing, and passes each queue with its messages to
     * {@code planned}. It still advances the scanner, spends steps, updates last-use times, and may defer dispatches
     * ({@link #read}).
     */
    public BatchOutcome plan(Routing routing, int max, int flags, BiConsumer<Queue, List<NewRun>> planned) {
        if (!budget.tryContinue()) {
            return new BatchOutcome(0, RETRY_LATER);
        }
        RouteSearch search = search(routing, scanner.offset(), true);
        searches.add(search);
        int count = countWithSameRoute(routing, search, max);
        read(targets(search), count, flags).forEach(planned);
        scanner.skip(count);
        return new BatchOutcome(count, search.queueIds().isEmpty() ? unrouted(routing, search) : null);
    }

    /** Adds the stored, refused and planned messages to the rates of their exchanges. Call it once. */
    public void countTraffic() {
        int from = 0;
        for (int to = 1; to <= searches.size(); to++) {
            if (to == searches.size() || searches.get(to) != searches.get(from)) {
                queues.exchanges().traffic().count(searches.get(from), to - from, false, context.nowMs());
                from = to;
            }
        }
    }

    /**
     * Adds one message that no client has sent to the rates of its exchanges.
     *
     * @param endsDelay whether the message leaves a delayed exchange, which has already counted its arrival
     */
    void countTraffic(RouteSearch search, boolean endsDelay) {
        queues.exchanges().traffic().count(search, 1, endsDelay, context.nowMs());
    }

    /**
     * Returns whether the queue may reject a single message for its contents, so that each must be tried alone. From
     * format version 6 on, these are all queues that spend steps on selectors. So a refused batch spends none, and the
     * second attempt in {@link #store} cannot end in {@link #RETRY_LATER}.
     */
    private boolean checksEachMessage(Queue queue) {
        return queue.definition().isState()
                || queue.definition().form() == GroupForm.TOPIC
                || queue instanceof TopicQueue stream
                        && stream.needsSearch()
                        && context.shard().has(FormatFeature.ROUTED_STREAM_SELECTORS);
    }

    private static RoutingRefusal unrouted(Routing routing, RouteSearch search) {
        RoutingRefusal refusal = search.refusal();
        return refusal != null
                ? refusal
                : new RoutingRefusal(
                        ErrorCode.NO_ROUTE,
                        "exchange '" + routing.exchange() + "' has no queue for this message: bind one");
    }

    /**
     * Finds the queues for the message at that byte offset, and spends the steps for that. It reuses the previous
     * search if that is still valid.
     *
     * @param byClient false for a dead letter, or for a message whose delay has ended
     */
    RouteSearch search(Routing routing, int messageOffset, boolean byClient) {
        RouteSearch search = lastSearch;
        if (search == null || !routing.equals(lastRouting) || !search.hasSameResultFor(messageOffset)) {
            search = RouteSearch.run(
                    queues.exchanges(),
                    routing,
                    entry,
                    messageOffset,
                    byClient,
                    !byClient && context.shard().has(FormatFeature.DEATH_HEADERS));
            budget.spend(VISIT_STEPS * Math.max(0, search.visitCount() - FREE_VISITS));
            lastSearch = search;
            lastRouting = routing;
        }
        return search;
    }

    /** Returns the queues that the search found, by ascending id. */
    List<Queue> targets(RouteSearch search) {
        List<Queue> targets = new ArrayList<>(search.queueIds().size());
        search.queueIds().forEach((long id) -> targets.add(Objects.requireNonNull(queues.find(id))));
        return targets;
    }

    /**
     * Returns how many of the next messages have the same queues and the same refusal as the first, as far as the
     * budget lasts; at least 1. Adds the search of each but the first to {@link #searches}.
     */
    private int countWithSameRoute(Routing routing, RouteSearch first, int max) {
        int limit = Math.min(
                max,
                RoutingBudget.STEPS / RUN_STEPS / Math.max(1, first.queueIds().size()));
        int at = scanner.offset();
        int count = 1;
        for (; count < limit && budget.tryContinue(); count++) {
            at += MessageFormat.sizeBytes(entry, at);
            RouteSearch next = search(routing, at, true);
            if (!next.queueIds().equals(first.queueIds()) || !Objects.equals(next.refusal(), first.refusal())) {
                break;
            }
            searches.add(next);
        }
        return count;
    }

    /**
     * Reads the next messages once for each target, without advancing the scanner, and spends the steps for that. It
     * also touches the work queues beyond {@link #MAX_IMMEDIATE_QUEUES} and defers their next dispatch, unless a
     * message {@linkplain #expiresBeforeNextTick would expire} meanwhile.
     */
    private Map<Queue, List<NewRun>> read(List<Queue> targets, int count, int flags) {
        Map<Queue, List<NewRun>> all = new LinkedHashMap<>();
        for (Queue queue : targets) {
            List<NewRun> newRuns = scanner.fork().read(count, flags, queue.definition());
            budget.spend(all.isEmpty() ? 0 : QUEUE_STEPS + RUN_STEPS * newRuns.size() + MESSAGE_STEPS * count);
            all.put(queue, newRuns);
            if (expiresBeforeNextTick(queue, newRuns)) {
                budget.spend(DELIVERY_STEPS * newRuns.size());
            } else if (reached.add(queue) && reached.size() > MAX_IMMEDIATE_QUEUES && queue instanceof WorkQueue work) {
                work.subscription().dispatcher().deferOnce();
                queues.scheduler().touch(queue);
            }
        }
        return all;
    }

    /** Returns whether a message would expire before the next tick could deliver it; false before format version 4. */
    private boolean expiresBeforeNextTick(Queue queue, List<NewRun> newRuns) {
        for (NewRun each : newRuns) {
            if (queue.totals().expired(each.run(), context.nowMs() + 1)) {
                return context.shard().has(FormatFeature.PROMPT_DELIVERY);
            }
        }
        return false;
    }

    /**
     * Stores the next messages without advancing the scanner. Returns why a queue refused them, or null. After a
     * refusal of several messages, none is in any queue. A single refused message may be in the other queues.
     */
    private @Nullable RoutingRefusal storeIn(List<Queue> targets, int count, int flags) {
        Map<Queue, List<NewRun>> all = read(targets, count, flags);
        RoutingBudget selectors = new RoutingBudget(context, true);
        admit(all, selectors);
        if (selectors.isExceeded()) {
            return selectors.hasZeroLimit()
                    ? RETRY_LATER
                    : new RoutingRefusal(
                            ErrorCode.QUOTA_EXCEEDED,
                            "the selectors of its queues need over " + RoutingBudget.MAX_STEPS
                                    + " steps for this message: bind fewer topics");
        }
        AtomicMessages messages = new AtomicMessages(queues, entry);
        RoutingRefusal refusal = storeAll(
                all, messages, queue -> count == 1 && queue.definition().refusesOwnCopy(), false);
        Queue full = refusal == null ? messages.offerToSkipped() : null;
        return full == null ? refusal : shortageRefusal(new AtomicMessages.Shortage(full, 0));
    }

    /**
     * Stores the next message in all targets, without advancing the scanner. From format version 4 on, {@link #park}
     * gets the copy for a queue that is full or already has parked messages; before, a full queue fails the whole
     * message. Returns false if the message must be tried again; no queue then has it.
     *
     * <p>From format version 6 on, costly selectors do not refuse the message, since every attempt would end alike. The
     * selectors that a queue has no steps left for do not match. The copies for queues that the routing budget does not
     * cover are parked, and get a budget of their own in their FORWARD.
     */
    boolean storeDeadLetter(List<Queue> targets, int flags) {
        boolean parks = context.shard().has(FormatFeature.SEPARATE_COPIES);
        boolean acceptsCostly = context.shard().has(FormatFeature.COSTLY_OUTBOX_MESSAGES);
        Map<Queue, List<NewRun>> all = read(targets, 1, flags);
        Map<Queue, List<NewRun>> parked = new LinkedHashMap<>(all);
        // The message must not overtake those that are already parked for a queue.
        parked.keySet()
                .removeIf(queue -> !parks
                        || !queues.outboxes().hasParked(queue.definition().queueId()));
        all.keySet().removeAll(parked.keySet());

        RoutingBudget selectors = new RoutingBudget(context, true);
        Map<Queue, List<NewRun>> postponed = admit(all, selectors);
        if (selectors.isExceeded() && (selectors.hasZeroLimit() || !acceptsCostly)) {
            return false;
        }
        all.keySet().removeAll(postponed.keySet());

        AtomicMessages messages = new AtomicMessages(queues, entry);
        if (storeAll(all, messages, queue -> parks, acceptsCostly) != null) {
            return false;
        }
        postponed.forEach((queue, copy) -> park(queue, copy.get(0), false));
        parked.putAll(messages.skipped());
        parked.forEach((queue, copy) -> park(queue, copy.get(0), true));
        return true;
    }

    /**
     * Parks the copy for a queue. If it does not fit, it goes to the queue's dead-letter exchange instead if the
     * queue's options say so. Otherwise it is dropped if it alone exceeds the queue's {@code maxBytes}.
     */
    private void park(Queue queue, NewRun copy, boolean isFull) {
        QueueDefinition definition = queue.definition();
        boolean tooLarge = definition.maxBytes() > 0 && copy.countedBytes() > definition.maxBytes();
        if ((isFull || tooLarge) && definition.deadLettersRefusedCopy()) {
            AtomicMessages.deadLetter(queue, copy);
        } else if (tooLarge) {
            // The message can never fit. It would wait forever, and so would all messages behind it.
            queue.totals().countDropped(1, DropReason.OVERFLOW);
        } else {
            queues.outboxes().park(definition.queueId(), copy.run());
        }
        queues.scheduler().touch(queue);
    }

    /**
     * Evaluates the selectors of the queues, and charges the budget for that. Returns the queues that it has not
     * admitted any message to, with their messages; the budget is then exceeded.
     */
    private Map<Queue, List<NewRun>> admit(Map<Queue, List<NewRun>> all, RoutingBudget selectors) {
        Map<Queue, List<NewRun>> postponed = new LinkedHashMap<>();
        all.forEach((queue, newRuns) -> {
            if (queues.intake().admit(selectors, queue, newRuns, entry).isEmpty()) {
                postponed.put(queue, newRuns);
            }
        });
        selectors.charge();
        return postponed;
    }

    /**
     * Stores the messages in all their queues, except the skipped ones. Returns null on success, or else the reason why
     * none was stored. Even then, it may have dispatched full queues and removed expired messages. The caller must
     * {@link #admit} them first.
     *
     * @param skippable selects the queues that are skipped if they are full
     * @param acceptsCostly whether to store a message for which a queue could not evaluate all selectors
     */
    private @Nullable RoutingRefusal storeAll(
            Map<Queue, List<NewRun>> all, AtomicMessages messages, Predicate<Queue> skippable, boolean acceptsCostly) {
        for (Map.Entry<Queue, List<NewRun>> each : all.entrySet()) {
            Queue queue = each.getKey();
            RejectReason why = checksEachMessage(queue)
                    ? queue.rejectReason(each.getValue().get(0), entry, false)
                    : null;
            if (why != null && !(acceptsCostly && why == RejectReason.TOO_COSTLY)) {
                return new RoutingRefusal(why.code(), why.message(queue));
            }
            if (queue instanceof WorkQueue work) {
                work.dispatchIfFull(PartitionOutboxes.forThisPartition(queue, each.getValue()));
                queues.scheduler().touch(queue);
            }
            messages.add(queue, each.getValue());
        }
        AtomicMessages.Shortage shortage = messages.prepareAndCheck(0, skippable);
        if (shortage != null) {
            return shortageRefusal(shortage);
        }
        messages.store();
        all.forEach((queue, newRuns) -> {
            if (queue instanceof WorkQueue work && expiresBeforeNextTick(queue, newRuns)) {
                deliverNow(work, NewRun.messages(newRuns));
            }
        });
        return null;
    }

    private RoutingRefusal shortageRefusal(AtomicMessages.Shortage shortage) {
        String name = shortage.queue().definition().name();
        if (queues.deduplication().tryFreeIdCapacity(shortage.queue(), shortage.ids())) {
            shortage.queue().countFullRejection();
            return new RoutingRefusal(
                    ErrorCode.QUEUE_FULL, "queue " + name + " is full: consume it, or raise its bound");
        }
        return new RoutingRefusal(
                ErrorCode.THROTTLED,
                "the tenant has reached its limit of message ids for" + " deduplication: lower dedupeWindowMs of queue "
                        + name);
    }

    /**
     * Dispatches the queue until that many messages can have been delivered. This goes beyond the steps of the entry,
     * which leave only a few for each dispatch; the routing budget has been charged for it.
     */
    private static void deliverNow(WorkQueue queue, long count) {
        long left = count;
        do {
            queue.dispatch();
            left -= ShardContext.MIN_STEPS / 2;
        } while (left > 0 && queue.subscription().dispatcher().isPending());
    }
}
