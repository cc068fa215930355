package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.ModelQueue.Message;
import io.sluice.queuegroups.machine.ModelQueue.ModelConsumer;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one queue group must do, message by message: commands change it, the machine's effects are checked against it.
 * It does not predict which consumer gets a message: it follows any delivery that the rules allow, and
 * {@link #checkNothingWaits} checks that none is missing.
 */
final class Model {
    final Map<Long, ModelQueue> queues = new LinkedHashMap<>();
    final Map<Long, ModelTopic> topics = new LinkedHashMap<>();
    final Map<ClientKey, ModelConsumer> consumers = new LinkedHashMap<>();
    final Map<String, ModelProducer> producers = new LinkedHashMap<>();
    final Map<Long, Message> messages = new HashMap<>();
    private final Set<Long> deleted = new HashSet<>();
    final boolean exactBytes;
    final MachineLimits limits;
    /** Tags sent again since the command began. */
    final List<Long> resent = new ArrayList<>();

    long nowMs;
    /** Number of the last pull receive. */
    long lastPull;

    Model(boolean exactBytes, MachineLimits limits) {
        this.exactBytes = exactBytes;
        this.limits = limits;
    }

    /** A producer of the model: the outcome of every sequence. */
    static final class ModelProducer {
        String keyName;
        ClientKey owner;
        int epoch;
        long lastUsedMs;
        final TreeMap<Long, ErrorCode> rejected = new TreeMap<>();
        long lastSequence;
    }

    /** The format version in force. */
    int version = 1;

    private long reasonCount;
    long raisedMs = Long.MAX_VALUE;

    void define(long queueId, QueueOptions options, long deadLetterQueueId) {
        if (deleted.contains(queueId)) {
            return;
        }
        ModelQueue queue = queues.computeIfAbsent(queueId, id -> new ModelQueue(this, id, options, deadLetterQueueId));
        queue.redefine(this, options, deadLetterQueueId);
    }

    /** Outcome of each sequence of the publish, null for confirmed. */
    Map<Long, ErrorCode> publish(ModelProducer producer, int epoch, ClientKey client, long first, Publish publish) {
        List<Part> parts = publish.parts;
        Map<Long, ErrorCode> outcomes = new TreeMap<>();
        int count = parts.stream().mapToInt(part -> part.specs().size()).sum();
        ErrorCode refused = refusal(producer, epoch, client, first);
        if (refused != null) {
            for (long sequence = first; sequence < first + count; sequence++) {
                outcomes.put(sequence, refused);
            }
            return outcomes;
        }
        long known = producer.lastSequence - first + 1;
        ErrorCode all = publish.atomic && known < count ? AtomicPublish.refusal(this, publish, known) : null;
        boolean stored = publish.atomic && version >= 2;
        long sequence = first;
        for (Part part : parts) {
            ErrorCode refusal = all;
            for (Messages.Spec spec : part.specs()) {
                if (sequence <= producer.lastSequence) {
                    outcomes.put(sequence, producer.rejected.get(sequence));
                } else {
                    refusal = refusal == null && !stored ? take(part.queueId(), spec) : refusal;
                    producer.lastSequence = sequence;
                    producer.lastUsedMs = nowMs;
                    outcomes.put(sequence, refusal);
                    if (refusal != null) {
                        producer.rejected.put(sequence, refusal);
                    }
                }
                sequence++;
            }
        }
        return outcomes;
    }

    private static ErrorCode refusal(ModelProducer producer, int epoch, ClientKey client, long first) {
        if (!client.equals(producer.owner) || epoch != producer.epoch) {
            return ErrorCode.NOT_FOUND;
        }
        return first > producer.lastSequence + 1 ? ErrorCode.OUT_OF_SEQUENCE : null;
    }

    Map<Long, ErrorCode> skip(ModelProducer producer, int epoch, ClientKey client, long first, long last) {
        Map<Long, ErrorCode> outcomes = new TreeMap<>();
        ErrorCode refused = refusal(producer, epoch, client, first);
        for (long sequence = first; sequence <= last; sequence++) {
            if (refused == null && sequence > producer.lastSequence) {
                producer.lastSequence = sequence;
                producer.lastUsedMs = nowMs;
                producer.rejected.put(sequence, ErrorCode.THROTTLED);
            }
            outcomes.put(sequence, refused == null ? producer.rejected.get(sequence) : refused);
        }
        return outcomes;
    }

    /** @param atomic whether all of it happens or nothing */
    record Publish(boolean atomic, List<Part> parts, ModelAcks acks) {}

    /** Messages of one publish for one queue. */
    record Part(long queueId, List<Messages.Spec> specs) {}

    ErrorCode take(long queueId, Messages.Spec spec) {
        ModelTopic topic = topics.get(queueId);
        if (topic != null && !topic.canTake(List.of(spec))) {
            return ErrorCode.QUOTA_EXCEEDED;
        } else if (topic != null) {
            topic.publish(spec, nowMs);
            return null;
        }
        ModelQueue queue = queues.get(queueId);
        if (queue == null) {
            return ErrorCode.NOT_FOUND;
        }
        if (queue.repeats.has(spec, nowMs)) {
            return null;
        }
        if (!spec.header().isEmpty() && queue.repeats.left(nowMs, limits.maxDedupeIdsPerTenant()) < 1) {
            return ErrorCode.THROTTLED;
        }
        queue.lanes.closeIfIdle();
        if (!queue.makeRoom(this, false)) {
            return ErrorCode.QUOTA_EXCEEDED;
        }
        queue.repeats.add(spec, nowMs);
        Message message = new Message(spec, queue, nowMs);
        messages.put(spec.id(), message);
        if (message.delayMs > 0) {
            message.dueMs = nowMs + message.delayMs;
            queue.delayed.add(message);
        } else {
            queue.list(message);
        }
        return null;
    }

    void subscribe(ClientKey client, ModelQueue queue, int prefetchCount, long prefetchBytes, int epoch) {
        ModelConsumer consumer = consumers.computeIfAbsent(client, key -> new ModelConsumer(queue, key, epoch));
        queue.came(consumer, prefetchCount, prefetchBytes);
    }

    void settle(
            ModelConsumer consumer, long sequence, List<Settlement> settlements, Map<Integer, FailureReason> reasons) {
        if (sequence == consumer.settledFrames + 1) {
            consumer.settledFrames = sequence;
            for (int i = 0; i < settlements.size(); i++) {
                settle(consumer, settlements.get(i), reasons.get(i));
            }
        }
    }

    /** Returns the reasons for two of three settlements, whatever their outcome. It draws no random number. */
    Map<Integer, FailureReason> reasons(int settlementCount) {
        Map<Integer, FailureReason> reasons = new TreeMap<>();
        for (int i = 0; i < settlementCount && FormatFeature.FAILURE_REASONS.isIn(version); i++) {
            if (++reasonCount % 3 > 0) {
                reasons.put(i, new FailureReason("reason " + reasonCount / 2, "worker"));
            }
        }
        return reasons;
    }

    void settle(ModelConsumer consumer, Settlement s) {
        settle(consumer, s, null);
    }

    void settle(ModelConsumer consumer, Settlement s, @Nullable FailureReason reason) {
        Set<String> returnedKeys = new LinkedHashSet<>();
        for (long tag : List.copyOf(
                consumer.out.subMap(s.firstTag(), true, s.lastTag(), true).keySet())) {
            String key = consumer.out.get(tag).key;
            Message message = takeBack(consumer, tag);
            if (reason != null && s.outcome() != Outcome.RELEASE) {
                message.reason = reason.text();
            }
            switch (s.outcome()) {
                case ACK -> message.gone = true;
                case REQUEUE -> message.queue.fail(this, message, s.delayMs(), false, 0);
                case DISCARD -> message.queue.discard(this, message);
                case RELEASE -> message.queue.release(this, message);
            }
            if (s.outcome().requeues() && !key.isEmpty()) {
                returnedKeys.add(key);
            }
        }
        for (String key : returnedKeys) {
            List<Long> later = consumer.out.tailMap(s.lastTag(), false).entrySet().stream()
                    .filter(entry -> entry.getValue().key.equals(key))
                    .map(Map.Entry::getKey)
                    .toList();
            later.forEach(tag -> consumer.queue.release(this, takeBack(consumer, tag)));
        }
    }

    private static Message takeBack(ModelConsumer consumer, long tag) {
        Message message = consumer.out.remove(tag);
        message.owner = null;
        message.order();
        message.queue.checkedOut--;
        return message;
    }

    /** The consumer goes; what it has returns. */
    void remove(ModelConsumer consumer) {
        for (Long tag : List.copyOf(consumer.out.keySet())) {
            consumer.queue.release(this, takeBack(consumer, tag));
        }
        consumers.remove(consumer.client);
        consumer.queue.left(this, consumer);
    }

    /** Its connection was lost for good: the oldest message may be why. */
    void giveUp(ModelConsumer consumer) {
        List<Long> tags =
                List.copyOf(consumer.out.headMap(consumer.suspectTag, true).keySet());
        ModelQueue queue = consumer.queue;
        if (tags.size() > 1 && queue.timesSuspects()) {
            blameSeveral(consumer, tags);
        } else if (!tags.isEmpty()) {
            Message only = takeBack(consumer, tags.get(0));
            boolean first = tags.equals(List.of(1L));
            boolean oneMore = only.excused > 0 && queue.options.get(QueueOption.MAX_DELIVERIES) == 1;
            queue.fail(this, only, -1, true, first ? -only.excused : oneMore ? 1 : 0);
        }
        remove(consumer);
    }

    private void blameSeveral(ModelConsumer consumer, List<Long> tags) {
        ModelQueue queue = consumer.queue;
        long last = tags.get(tags.size() - 1);
        if (consumer.out.get(last).alone) {
            queue.fail(this, takeBack(consumer, last), -1, true, 16);
        } else if (consumer.out.get(tags.get(0)).failures == 0) {
            queue.fail(this, takeBack(consumer, tags.get(0)), -1, true, 4);
        } else {
            for (long tag : tags) {
                Message message = takeBack(consumer, tag);
                boolean lastAttempt = message.failures + 2 >= queue.options.get(QueueOption.MAX_DELIVERIES);
                message.excused += tag != tags.get(0) && version >= 5 ? 1 : 0;
                queue.fail(this, message, -1, lastAttempt, tag == tags.get(0) ? 4 : Integer.MAX_VALUE);
            }
        }
    }

    void lose(Predicate<ClientKey> lost, long graceMs) {
        for (ModelConsumer consumer : List.copyOf(consumers.values())) {
            if (lost.test(consumer.client) && (graceMs == 0 || !consumer.resumable)) {
                remove(consumer);
            } else if (lost.test(consumer.client) && consumer.attached()) {
                consumer.detachedUntilMs = nowMs + graceMs;
                consumer.suspectTag = 0;
            }
        }
        ModelTopic.pulled(this).forEach(queue -> queue.pulls.lose(lost));
        for (ModelProducer producer : producers.values()) {
            if (producer.owner != null && lost.test(producer.owner)) {
                producer.owner = null;
                producer.lastUsedMs = nowMs;
            }
        }
    }

    void purge(ModelQueue queue) {
        queue.idle.values().forEach(message -> message.gone = true);
        queue.delayed.forEach(message -> message.gone = true);
        queue.idle.clear();
        queue.delayed.clear();
    }

    void delete(ModelQueue queue) {
        purge(queue);
        for (ModelConsumer consumer : List.copyOf(consumers.values())) {
            if (consumer.queue == queue) {
                consumer.out.values().forEach(message -> message.gone = true);
                consumers.remove(consumer.client);
            }
        }
        queue.pulls.holder.out.values().forEach(message -> message.gone = true);
        queues.remove(queue.id);
        deleted.add(queue.id);
    }

    void deliver(long origin, Effect.Deliver d, List<Long> ids) {
        ModelConsumer consumer = consumers.get(new ClientKey(origin, d.sender()));
        assertThat(consumer).as("consumer of %s", d).isNotNull();
        assertThat(d.epoch()).isEqualTo(consumer.epoch);
        assertThat(ids).as("messages of %s", d).hasSize(d.count());
        for (int i = 0; i < ids.size(); i++) {
            Message message = (consumer.queue.subscription == null ? messages : consumer.queue.copies).get(ids.get(i));
            long tag = d.firstTag() + i;
            assertThat(message.publishedMs).isEqualTo(d.timestampMs());
            assertThat(message.queue.id).isEqualTo(d.queueId());
            if (tag < consumer.nextTag) {
                assertThat(consumer.out.get(tag))
                        .as("sent again under tag %s", tag)
                        .isSameAs(message);
                assertThat(message.deliveries).isEqualTo(d.deliveryCount());
                resent.add(tag);
            } else {
                // What it has may be said again to one that is detached: an ATTACH that comes twice, late.
                assertThat(consumer.attached() && !consumer.standsBy())
                        .as("delivered to a consumer that is detached or stands by")
                        .isTrue();
                assertThat(tag).as("next tag").isEqualTo(consumer.nextTag);
                checkCredit(message, consumer);
                checkMayBeGiven(message, consumer);
                checkOut(message, consumer, d.deliveryCount());
            }
        }
    }

    void checkOut(Message message, ModelConsumer consumer, int deliveryCount) {
        message.deliveries++;
        message.givenMs = nowMs;
        assertThat(message.deliveries).as("delivery count").isEqualTo(deliveryCount);
        message.owner = consumer;
        message.wentByLane |= message.key.isEmpty() && message.queue.lanes.takeTurns();
        message.queue.idle.remove(message.position);
        if (message.queue.delayed.remove(message)) {
            message.position = message.queue.nextPosition++;
        }
        message.queue.checkedOut++;
        consumer.out.put(consumer.nextTag++, message);
    }

    private void checkCredit(Message m, ModelConsumer consumer) {
        assertThat((long) consumer.out.size()).as("prefetch").isLessThan(consumer.prefetchCount);
        assertThat(m.alone
                        && !m.mayHaveCompany
                        && !consumer.out.values().stream().allMatch(Message::mayBeOutlasted))
                .as("%s beside others", m.spec)
                .isFalse();
        assertThat(consumer.out.values().stream().anyMatch(x -> x.alone && !x.mayHaveCompany))
                .as("%s beside one that must be alone", m.spec)
                .isFalse();
        assertThat(!exactBytes || consumer.mayHaveCredit()).as("prefetch bytes").isTrue();
    }

    void checkMayBeGiven(Message m, ModelConsumer consumer) {
        assertThat(m.queue.paused()).as("queue %s is paused", m.queue.id).isFalse();
        assertThat(m.gone).as("message %s is gone", m.spec).isFalse();
        assertThat(m.owner).as("owner of %s", m.spec).isNull();
        assertThat(m.queue).isSameAs(consumer.queue);
        assertThat(m.expiryMs).as("expiry of %s", m.spec).isGreaterThan(nowMs);
        assertThat(m.dueMs).as("due time of %s", m.spec).isLessThanOrEqualTo(nowMs);
        assertThat(m.notBeforeMs).as("back-off of %s", m).isLessThanOrEqualTo(nowMs);
        assertThat(m.dead).as("dead letter %s", m.spec).isFalse();
        m.queue.lanes.checkTurn(m, holders(m.queue).toList(), nowMs, limits);
        for (Message other : m.queue.idle.headMap(m.position, false).values()) {
            // The model does not know when exactly a delayed message lined up.
            boolean comparable = m.delayMs == 0 && other.delayMs == 0;
            boolean rival = comparable && other.expiryMs > nowMs && m.queue.lanes.inOneList(m, other);
            boolean mayWait = m.key.isEmpty() && (other.notBeforeMs > nowMs || other.alone || m.alone);
            assertThat(rival && !mayWait && !other.dead)
                    .as("%s at %s overtakes %s at %s", m.spec, m.position, other.spec, other.position)
                    .isFalse();
        }
        if (!m.key.isEmpty()) {
            assertThat(holders(m.queue).filter(other -> other != consumer))
                    .as("key %s at two consumers", m.key)
                    .noneMatch(other -> other.out.values().stream().anyMatch(x -> x.key.equals(m.key)));
            assertThat(consumer.out.values().stream()
                            .anyMatch(x -> x.key.equals(m.key) && x.position > m.position && !x.wentByLane))
                    .as("%s comes after a later one of its key", m.spec)
                    .isFalse();
        }
    }

    /** Who may have messages of the queue. */
    private Stream<ModelConsumer> holders(ModelQueue queue) {
        return Stream.concat(
                Stream.of(queue.pulls.holder), consumers.values().stream().filter(c -> c.queue == queue));
    }

    /** After a tick with nothing left to do: no consumer has credit while a message could be given to it. */
    void checkNothingWaits() {
        for (ModelQueue queue : ModelTopic.everyQueue(this).stream()
                .filter(each -> !each.paused() && !each.hasUnknownKeys())
                .toList()) {
            List<ModelConsumer> able = consumers.values().stream()
                    .filter(c -> c.queue == queue && c.hasCredit())
                    .toList();
            List<Message> offers =
                    queue.idle.values().stream().filter(this::canBeGiven).toList();
            boolean suspect = offers.stream().anyMatch(m -> m.alone);
            assertThat(suspect && able.stream().anyMatch(c -> c.out.isEmpty()))
                    .as("a message of queue %s waits to be alone although a consumer is free", queue.id)
                    .isFalse();
            assertThat(queue.pulls.anyWaits() && !offers.isEmpty())
                    .as("messages of queue %s wait although a pull receive does", queue.id)
                    .isFalse();
            // One consumer may be kept free for it.
            if (able.size() > (suspect ? 1 : 0) || queue.pulls.anyWaits()) {
                assertThat(offers)
                        .as("messages wait although a consumer has credit")
                        .allMatch(m -> m.alone);
                assertThat(queue.delayed)
                        .as("delayed messages that are due and wait")
                        .noneMatch(m -> m.expiryMs > nowMs && latestDueMs(m) <= nowMs);
            }
        }
    }

    private long latestDueMs(Message m) {
        return m.publishedMs > raisedMs
                ? m.dueMs
                : Math.max(m.dueMs, DelayedRuns.version1DueMs(m.publishedMs, m.delayMs));
    }

    private boolean canBeGiven(Message m) {
        boolean keyIsBusy = !m.key.isEmpty()
                && (holders(m.queue).flatMap(c -> c.out.values().stream()).anyMatch(x -> x.key.equals(m.key))
                        || m.queue.idle.headMap(m.position, false).values().stream()
                                .anyMatch(x -> x.expiryMs > nowMs && !x.dead && x.key.equals(m.key)));
        return m.expiryMs > nowMs && m.notBeforeMs <= nowMs && !m.dead && !keyIsBusy;
    }
}
