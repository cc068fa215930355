package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.subscription.SuspectDelivery;
import io.sluice.queuegroups.machine.subscription.SuspectTimeouts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A queue as one would write it without care for cost: a map of messages. */
final class ModelQueue {
    static final String UNKNOWN_KEY = "(unknown)";

    /** Whether order by key was switched on under format version 3. */
    boolean orderedLate;

    final Model owner;
    final long id;
    QueueOptions options;
    long deadLetterQueueId;
    /** Not checked out and not delayed, by the order in which they became ready. */
    final TreeMap<Long, Message> idle = new TreeMap<>();

    final Set<Message> delayed = new LinkedHashSet<>();
    final ModelLanes lanes = new ModelLanes(this);
    final ModelRedrive redrive = new ModelRedrive(this);
    long nextPosition = 1;
    int checkedOut;
    /** Of a topic; null for a work queue. */
    @Nullable
    SubscriptionSpec subscription;

    boolean pausedAlone;

    /** Messages of such a subscription; those of work queues are in the model. */
    final Map<Long, Message> copies = new HashMap<>();
    /** Messages that went to the dead-letter queue, and times that they could not. */
    long deadLettered;

    long refused;
    final ModelRepeats repeats;
    /** Since when a message waits to be given out alone. */
    private long suspectsSinceMs = Long.MAX_VALUE;

    final ModelPulls pulls;
    /** The consumer that is served, where only one is. */
    @Nullable
    ModelConsumer served;

    ModelQueue(Model model, long id, QueueOptions options, long deadLetterQueueId) {
        this.pulls = new ModelPulls(model, this);
        this.owner = model;
        this.id = id;
        this.options = options;
        this.repeats = new ModelRepeats(options);
        this.deadLetterQueueId = deadLetterQueueId;
        lanes.arrange();
    }

    /** One message of the model. */
    static final class Message {
        final Messages.Spec spec;
        final long publishedMs;
        long delayMs;
        int lane;

        /** Whether it was published under format version 2, which notes its key and priority. */
        final boolean noted;

        /** When it came, if it waits for the delay of its queue whatever that is; else 0. */
        long cameMs;

        /** The reason of its last nack that had one. */
        String reason = "";

        /** Its key as far as the machine knows it, and as far as that orders it now. */
        String knownKey;

        String key;

        /** When the queue's TTL begins for it; 0 where its expiry is fixed. */
        long ttlFromMs;

        /** Its expiry was fixed by format version 1, and its queue's TTL has not changed since. */
        boolean ofVersion1;

        ModelQueue queue;
        long position;
        long expiryMs;
        long dueMs;
        long notBeforeMs;
        long givenMs;
        int deliveries;
        int failures;
        int excused;
        /** Must be given out with nothing else beside. */
        boolean alone;
        /** It waited for a consumer for so long that it may be delivered with others. */
        boolean mayHaveCompany;
        /** Had all its failures. */
        boolean exhausted;
        /** Waits for room in the dead-letter queue. */
        boolean dead;

        boolean moved;

        /** It was given out by its lane before the queue ordered by key, so it is ahead of earlier ones already. */
        boolean wentByLane;

        /** Queue from which it went to the dead-letter queue, 0 for none. */
        long diedIn;

        boolean gone;

        @Nullable
        ModelConsumer owner;

        Message(Messages.Spec spec, ModelQueue queue, long nowMs) {
            this.spec = spec;
            this.queue = queue;
            this.publishedMs = nowMs;
            this.delayMs = spec.delayMs() > 0 ? spec.delayMs() : queue.options.get(QueueOption.DELAY_MS);
            this.lane = ModelLanes.laneOf(spec, queue.options);
            this.key = queue.options.get(QueueOption.ORDER_BY_KEY) ? spec.key() : "";
            this.knownKey = queue.owner.version >= 2 ? spec.key() : key;
            this.noted = queue.owner.version >= 2;
            enter(nowMs, delayMs, spec.ttlMs());
            cameMs = noted && spec.delayMs() == 0 && expiryMs > nowMs + delayMs ? nowMs : 0;
        }

        void enter(long nowMs, long waitMs, long ownTtlMs) {
            ofVersion1 = queue.owner.version < 2;
            ttlFromMs = ofVersion1 || ownTtlMs > 0 ? 0 : nowMs + waitMs;
            expiryMs = queue.expiryMs(ttlFromMs == 0 ? nowMs : ttlFromMs, ownTtlMs);
            order();
        }

        boolean mayBeOutlasted() {
            return queue.timesSuspects() && queue.owner.nowMs - givenMs >= SuspectTimeouts.BESIDE_OTHERS_MS;
        }

        void order() {
            if (queue.owner.version >= 2) {
                key = queue.options.get(QueueOption.ORDER_BY_KEY) ? knownKey : "";
            }
            if (queue.orderedLate && !noted && key.isEmpty()) {
                key = UNKNOWN_KEY;
            }
            if (queue.options.get(QueueOption.PRIORITY)) {
                sort();
            }
        }

        void sort() {
            if (noted
                    && (queue.options.get(QueueOption.PRIORITY)
                            || queue.options.get(QueueOption.FAIR_BY).equals("key"))) {
                lane = ModelLanes.laneOf(spec, queue.options);
            }
        }

        /** The delay of its queue was changed at a time when nothing was due. */
        void delayChanged(long nowMs) {
            if (cameMs != 0 && dueMs > nowMs) {
                dueMs = Math.max(nowMs, cameMs + queue.options.get(QueueOption.DELAY_MS));
                ttlFromMs = ttlFromMs == 0 ? 0 : dueMs;
                expiryMs = ttlFromMs == 0 ? expiryMs : queue.expiryMs(dueMs, 0);
            }
        }

        /** The TTL of its queue was changed at a time when nothing was due. */
        void ttlChanged(long formerMs, long nowMs) {
            if (owner == null && expiryMs <= nowMs) {
                gone = true;
                return;
            }
            if (ofVersion1 && (expiryMs == Long.MAX_VALUE || expiryMs - publishedMs == formerMs)) {
                long comesMs = DelayedRuns.version1DueMs(publishedMs, Math.min(delayMs, expiryMs - publishedMs));
                boolean waits = queue.delayed.contains(this) && comesMs > nowMs;
                ttlFromMs = !waits ? publishedMs : expiryMs > comesMs ? comesMs : 0;
            }
            ofVersion1 = false;
            expiryMs = ttlFromMs == 0 ? expiryMs : queue.expiryMs(ttlFromMs, 0);
        }

        @Override
        public String toString() {
            return spec + " of queue " + queue.id + ", failures " + failures + ", not before " + notBeforeMs
                    + (alone ? ", alone" : "") + (dead ? ", dead" : "") + (owner == null ? "" : ", out");
        }
    }

    /** A consumer of the model. */
    static final class ModelConsumer {
        final ModelQueue queue;
        ClientKey client;
        int epoch;
        long prefetchCount;
        long prefetchBytes;
        long detachedUntilMs = Long.MAX_VALUE;
        long suspectTag;
        boolean resumable = true;
        long nextTag = 1;
        long settledFrames;
        final TreeMap<Long, Message> out = new TreeMap<>();

        ModelConsumer(ModelQueue queue, ClientKey client, int epoch) {
            this.queue = queue;
            this.client = client;
            this.epoch = epoch;
        }

        boolean standsBy() {
            return queue.servesOne() && queue.served != this;
        }

        boolean attached() {
            return detachedUntilMs == Long.MAX_VALUE;
        }

        long outBytes() {
            return out.values().stream().mapToLong(m -> m.spec.sizeBytes()).sum();
        }

        /** Whether it surely has. */
        boolean hasCredit() {
            return mayHaveCredit() && out.values().stream().noneMatch(m -> m.alone);
        }

        /** A message that it had to have alone may have been given company. */
        boolean mayHaveCredit() {
            return attached()
                    && !standsBy()
                    && out.size() < prefetchCount
                    && (out.isEmpty() || outBytes() < prefetchBytes)
                    && out.values().stream().noneMatch(m -> m.alone && !m.mayHaveCompany);
        }
    }

    boolean timesSuspects() {
        return options.get(QueueOption.SUSPECT_RULE).equals("timed");
    }

    boolean servesOne() {
        return options.get(QueueOption.CONSUMER_MODE) != ConsumerMode.SHARED;
    }

    private Stream<ModelConsumer> consumers(Model model) {
        return model.consumers.values().stream().filter(consumer -> consumer.queue == this);
    }

    void came(ModelConsumer consumer, int prefetchCount, long prefetchBytes) {
        consumer.prefetchCount = prefetchCount;
        consumer.prefetchBytes = prefetchBytes;
        served = servesOne() && served == null ? consumer : served;
    }

    void left(Model model, ModelConsumer consumer) {
        if (served == consumer) {
            served = consumers(model)
                    .filter(ModelConsumer::attached)
                    .findFirst()
                    .orElse(consumers(model).findFirst().orElse(null));
        }
        ModelTopic.left(model, this);
    }

    boolean paused() {
        boolean awaitsOrder = options.get(QueueOption.ORDER_BY_KEY)
                && messages().anyMatch(m -> m.owner != null && !m.key.equals(m.knownKey));
        return pausedAlone || options.get(QueueOption.PAUSED) || awaitsOrder;
    }

    /** Whether messages of format version 1 may make it deliver one at a time. */
    boolean hasUnknownKeys() {
        return messages().anyMatch(m -> m.key.equals(UNKNOWN_KEY) || orderedLate && !m.noted && m.knownKey.isEmpty());
    }

    private Stream<Message> messages() {
        Stream<Message> out =
                Stream.concat(Stream.of(pulls.holder), consumers(owner)).flatMap(each -> each.out.values().stream());
        return Stream.concat(out, Stream.concat(idle.values().stream(), delayed.stream()));
    }

    long expiryMs(long nowMs, long ttlMs) {
        long life = ttlMs > 0 ? ttlMs : options.get(QueueOption.TTL_MS);
        return life == 0 ? Long.MAX_VALUE : nowMs + life;
    }

    long held() {
        return (long) idle.size() + delayed.size() + checkedOut;
    }

    void list(Message message) {
        message.position = nextPosition++;
        idle.put(message.position, message);
    }

    /** Most messages; where a queue is bounded in bytes, all its messages are of one size. */
    long bound() {
        long byBytes = options.get(QueueOption.MAX_BYTES) == 0
                ? Long.MAX_VALUE
                : options.get(QueueOption.MAX_BYTES) / Simulation.MESSAGE_BYTES;
        return options.get(QueueOption.MAX_MESSAGES) == 0
                ? byBytes
                : Math.min(byBytes, options.get(QueueOption.MAX_MESSAGES));
    }

    private boolean full() {
        return held() >= bound();
    }

    /** Makes room for one more. @return false where none can be made */
    boolean makeRoom(Model model, boolean adopting) {
        if (!full()) {
            return true;
        }
        if (options.get(QueueOption.OVERFLOW) == OverflowPolicy.DEAD_LETTER && !adopting) {
            return moveOldest(model, 1);
        }
        if (options.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST || held() - idle.size() >= bound()) {
            return false;
        }
        while (full()) {
            Message dropped = lanes.firstToDrop();
            idle.remove(dropped.position);
            dropped.gone = true;
        }
        return true;
    }

    /** Moves the oldest messages out until so many fit. @return false where they cannot all */
    boolean moveOldest(Model model, long count) {
        if (count > bound() - held() + idle.size()) {
            return false;
        }
        while (held() + count > bound()) {
            Message oldest = idle.firstEntry().getValue();
            if (!moveOut(model, oldest)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasWayOut(Message message) {
        return (!message.moved || owner.version >= 2) && deadLetterQueueId != 0 && deadLetterQueueId != id;
    }

    /** Moves the message to the dead-letter queue if that takes it. */
    boolean moveOut(Model model, Message message) {
        ModelQueue to = model.queues.get(deadLetterQueueId);
        if (!hasWayOut(message) || to == null || !to.makeRoom(model, true)) {
            return false;
        }
        idle.remove(message.position);
        deadLettered++;
        message.moved = true;
        message.diedIn = id;
        to.takeOver(model, message);
        return true;
    }

    /** The message of another queue starts over in this one. */
    void takeOver(Model model, Message message) {
        message.queue = this;
        message.deliveries = 0;
        message.wentByLane = false;
        message.failures = 0;
        message.excused = 0;
        message.alone = false;
        message.exhausted = false;
        message.dead = false;
        message.notBeforeMs = 0;
        long delayMs = model.version < 2 ? 0 : options.get(QueueOption.DELAY_MS);
        if (model.version >= 3
                && options.get(QueueOption.ORDER_BY_KEY)
                && !message.noted
                && message.knownKey.isEmpty()) {
            message.knownKey = UNKNOWN_KEY;
        }
        message.enter(model.nowMs, delayMs, 0);
        message.cameMs = model.nowMs;
        message.sort();
        if (delayMs == 0) {
            list(message);
        } else {
            message.delayMs = delayMs;
            message.dueMs = model.nowMs + delayMs;
            delayed.add(message);
        }
    }

    /** A message that was out is back. */
    void release(Model model, Message message) {
        message.gone = message.expiryMs <= model.nowMs;
        message.notBeforeMs = 0;
        if (!message.gone && message.exhausted && hasWayOut(message)) {
            exhaust(model, message, 0);
        } else if (!message.gone) {
            idle.put(message.position, message);
        }
    }

    /** @param delayMs as asked for, or -1 @param lost whether its consumer was lost over it */
    void fail(Model model, Message message, long delayMs, boolean lost, int extraFailures) {
        message.failures++;
        message.alone = lost;
        message.mayHaveCompany = false;
        message.exhausted = message.failures - (lost || extraFailures > 0 ? message.excused : 0)
                >= options.get(QueueOption.MAX_DELIVERIES) + extraFailures;
        long backOff = options.get(QueueOption.REDELIVERY_DELAY_MS) << Math.min(20, message.failures - 1);
        long max = Math.max(
                options.get(QueueOption.REDELIVERY_DELAY_MS), options.get(QueueOption.MAX_REDELIVERY_DELAY_MS));
        long waitMs = delayMs >= 0 ? delayMs : Math.min(max, backOff);
        if (message.expiryMs <= model.nowMs) {
            message.gone = true;
        } else if (message.exhausted) {
            exhaust(model, message, waitMs);
        } else {
            message.notBeforeMs = model.nowMs + waitMs;
            idle.put(message.position, message);
        }
    }

    void discard(Model model, Message message) {
        if (!hasWayOut(message)) {
            message.gone = true;
            return;
        }
        message.alone = false;
        message.exhausted = true;
        message.failures = Math.max(
                message.failures + 1, options.get(QueueOption.MAX_DELIVERIES).intValue());
        exhaust(model, message, 0);
    }

    void redefine(Model model, QueueOptions newOptions, long newDeadLetterQueueId) {
        boolean otherWayOut = deadLetterQueueId != newDeadLetterQueueId;
        repeats.redefine(newOptions);
        long ttlMs = options.get(QueueOption.TTL_MS);
        QueueOptions before = options;
        options = newOptions;
        if (!before.get(QueueOption.DELAY_MS).equals(options.get(QueueOption.DELAY_MS))) {
            delayed.forEach(message -> message.delayChanged(model.nowMs));
        }
        if (!before.get(QueueOption.FAIR_BY).equals(options.get(QueueOption.FAIR_BY))) {
            idle.values().stream().filter(message -> message.deliveries == 0).forEach(Message::sort);
        }
        if (ttlMs != options.get(QueueOption.TTL_MS)) {
            messages().forEach(message -> message.ttlChanged(ttlMs, model.nowMs));
        }
        orderedLate = model.version >= 3
                && options.get(QueueOption.ORDER_BY_KEY)
                && (orderedLate || !before.get(QueueOption.ORDER_BY_KEY));
        messages().filter(message -> message.owner == null).forEach(Message::order);
        deadLetterQueueId = newDeadLetterQueueId;
        lanes.arrange();
        served = !servesOne()
                ? null
                : served == null ? consumers(model).findFirst().orElse(null) : served;
        for (Message message : List.copyOf(idle.values())) {
            if (otherWayOut && message.exhausted && (message.dead || !message.moved)) {
                message.dead = false;
                exhaust(model, message, 0);
            }
        }
        if (model.version >= 3 && subscription == null) {
            shrink(model);
        }
    }

    /** From format version 2, the present options decide whether the keys of undelivered messages count. */
    void orderUndelivered() {
        messages().filter(message -> message.deliveries == 0).forEach(Message::order);
    }

    private void shrink(Model model) {
        OverflowPolicy policy = options.get(QueueOption.OVERFLOW);
        while (policy != OverflowPolicy.REJECT && held() > bound() && !idle.isEmpty()) {
            Message oldest = lanes.firstToDrop();
            if (policy == OverflowPolicy.DROP_OLDEST) {
                idle.remove(oldest.position).gone = true;
            } else if (!moveOut(model, oldest)) {
                return;
            }
        }
    }

    /** After each entry, and before its effects. */
    void timePassed(long nowMs) {
        List<Message> suspects = idle.values().stream()
                .filter(m -> m.alone && !m.dead && m.notBeforeMs <= nowMs)
                .toList();
        suspectsSinceMs = suspects.isEmpty() ? Long.MAX_VALUE : Math.min(suspectsSinceMs, nowMs);
        if (nowMs - suspectsSinceMs >= SuspectDelivery.FIRST_DRAIN_MS) {
            suspects.forEach(m -> m.mayHaveCompany = true);
        }
    }

    private void exhaust(Model model, Message message, long waitMs) {
        if (moveOut(model, message)) {
            return;
        }
        idle.put(message.position, message);
        refuse(model, message);
        message.notBeforeMs = model.nowMs + Math.max(waitMs, exhaustedBackOffMs(message));
    }

    private void refuse(Model model, Message message) {
        message.failures += message.dead ? 1 : 0;
        message.dead = hasWayOut(message);
        refused += message.dead ? 1 : 0;
        message.notBeforeMs = model.nowMs + exhaustedBackOffMs(message);
    }

    private long exhaustedBackOffMs(Message message) {
        return Math.min(
                60_000,
                1_000L << Math.min(20, Math.max(0, message.failures - options.get(QueueOption.MAX_DELIVERIES))));
    }

    /**
     * Follows the machine in how many dead letters it tried again: in the order in which they were due, until the
     * dead-letter queue was full.
     */
    void retried(Model model, long movedNow, long refusedNow) {
        if (deadLettered == movedNow && refused == refusedNow) {
            return;
        }
        List<Message> due = idle.values().stream()
                .filter(m -> m.dead && m.notBeforeMs <= model.nowMs)
                .sorted(Comparator.comparingLong((Message m) -> m.notBeforeMs).thenComparingLong(m -> m.position))
                .toList();
        int next = 0;
        while (deadLettered < movedNow) {
            assertThat(moveOut(model, due.get(next++)))
                    .as("room for a dead letter")
                    .isTrue();
        }
        while (refused < refusedNow) {
            refuse(model, due.get(next++));
        }
        assertThat(deadLettered).as("dead letters of %s", id).isEqualTo(movedNow);
        assertThat(refused).as("refused dead letters of %s", id).isEqualTo(refusedNow);
    }
}
