package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterAppender;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Stamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of one connection to one partition. After a temporary refusal it resends them in order. It adds its
 * own producer stamps to the batches of a client without idempotence, so that these resends neither duplicate nor
 * reorder records.
 *
 * <p><em>Invariants:</em> at most {@link Stamp#REMEMBERED_BATCHES} batches are in flight. After a refusal nothing is
 * sent until all of them have an outcome.
 */
final class ProduceLane {
    private static final int FIRST_BACKOFF_MS = 20;
    private static final int MAX_BACKOFF_MS = 1_000;

    /**
     * The number of lookups of an unknown topic, which take about 0.6 s. A new topic may reach this node later than the
     * client.
     */
    private static final int TOPIC_ATTEMPTS = 5;

    private final ProducingClient owner;
    private final Key key;
    private final ArrayDeque<PendingBatch> waiting = new ArrayDeque<>(2);
    private final List<PendingBatch> returned = new ArrayList<>(0);
    private final Runnable retry;
    private int sentCount;
    private int failureCount;
    private boolean backsOff;
    private String lastFailure = "";
    private @Nullable QueueAddress address;
    private @Nullable RetryBarrier barrier;
    private @Nullable RefusedRecords refused;

    /** The stamp of the earliest batch that an idempotent client must resend, and that has not been stored since. */
    private @Nullable Stamp missing;

    private @Nullable Stamp lastStored;

    /**
     * The epoch of the lane's own stamps. It is 0 if the next batch needs a new epoch, as after a refusal that left a
     * gap.
     */
    private int epoch;

    private int nextSequence;
    private long usedNs;

    /** The name of a topic that the client addresses by its id, once the lookup has succeeded. */
    private @Nullable String name;

    /** @param topic empty if the client names it by {@code topicId} */
    record Key(String topic, @Nullable UUID topicId, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparingInt(Key::partition)
                .thenComparing(Key::topic)
                .thenComparing(Key::topicId, Comparator.nullsFirst(Comparator.naturalOrder()));

        boolean sameTopic(Key other) {
            return topic.equals(other.topic) && Objects.equals(topicId, other.topicId);
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    ProduceLane(ProducingClient owner, Key key) {
        this.owner = owner;
        this.key = key;
        this.retry = owner::send;
    }

    void add(PendingBatch batch) {
        usedNs = owner.nowNs();
        batch.lane = this;
        if (refused != null && refused.isEmpty()) {
            refused = null;
        }

        if (barrier != null
                && !batch.call.givenBack
                && (!batch.call.wantsAnswer() || barrier.opensFor(batch, usedNs))) {
            barrier = null;
            owner.retried(batch.call);
        }
        if (barrier == null && (owner.refusesBacklog() || batch.call.givenBack) && batch.call.wantsAnswer()) {
            barrier = new RetryBarrier(batch, BatchRefusal.BEHIND);
            if (refused == null) {
                expectAgain(List.of(batch));
            }
        }
        if (barrier != null) {
            if (refused != null) {
                refused.addLast(batch);
            }
            refuse(batch, barrier.reason);
        } else if (refused != null && !refused.admits(batch)) {
            refuse(batch, BatchRefusal.BEHIND);
        } else {
            waiting.add(batch);
            owner.chargeRecords(batch.bytes());
        }
    }

    /** Records that the batch's outcome is being written to the client. */
    void answered(PendingBatch batch) {
        usedNs = owner.nowNs();
        if (barrier != null && batch.refusal != null) {
            barrier.refusalWritten(batch, usedNs);
        }
    }

    long rateWaitMs(Claim claim) {
        return address == null ? 0 : owner.appender.rateWaitMs(address, claim);
    }

    boolean isIdle() {
        return sentCount == 0 && waiting.isEmpty();
    }

    boolean isIdleSince(long ns) {
        return isIdle() && usedNs - ns <= 0;
    }

    /** The request of the oldest batch that waits, or null. */
    @Nullable
    ProduceCall awaited() {
        return waiting.isEmpty() ? null : next().call;
    }

    /** Returns whether the {@link #next} batch may be sent as soon as credit and rate limits allow. */
    boolean wantsToSend() {
        return !waiting.isEmpty()
                && !backsOff
                && returned.isEmpty()
                && sentCount < (epoch == 0 && !next().isIdempotent() ? 1 : Stamp.REMEMBERED_BATCHES);
    }

    PendingBatch next() {
        return waiting.element();
    }

    /** Sends or refuses the next batch. Returns false if that must wait. */
    boolean advance(TopicLookup topics) {
        BatchRefusal outdated = owner.rechecks.refusalOf(next());
        if (outdated != null) {
            refuse(take(), outdated);
            return true;
        }
        TopicLookup.Found found = find(topics);
        KafkaTopic topic = found.topic();
        if (topic == null) {
            return lacksTopic(new BatchRefusal(found.error(), found.message()));
        }
        if (next().awaitsRecheck) {
            owner.rechecks.ask(next(), topic);
            return false;
        }
        QueueAddress to = address == null ? topic.address(key.partition) : address;
        address = to;
        if (!owner.isReady(to, next()) || !next().isDecoded() && !owner.reserve(next(), retry)) {
            return false;
        }
        PendingBatch batch = take();
        BatchRefusal refusal = batch.isDecoded() ? null : owner.decode(batch, topic.configs());
        if (refusal != null) {
            refuse(batch, refusal);
        } else if (batch.isDecoded()) {
            send(batch, to);
        } else {
            waiting.addFirst(batch);
            owner.chargeRecords(batch.bytes());
        }
        return true;
    }

    private TopicLookup.Found find(TopicLookup topics) {
        UUID id = key.topicId;
        if (id == null) {
            return topics.find(key.topic, key.partition, TopicAccess.PUBLISH);
        }
        if (name == null) {
            TopicLookup.Found byId = topics.find(id, TopicAccess.PUBLISH);
            if (byId.topic() == null) {
                return byId;
            }
            name = byId.topic().name();
        }
        TopicLookup.Found found = topics.find(name, key.partition, TopicAccess.PUBLISH);
        return found.topic() == null || found.topic().uuid().equals(id) ? found : topics.find(id, TopicAccess.PUBLISH);
    }

    private boolean lacksTopic(BatchRefusal refusal) {
        if (sentCount > 0) {
            return false;
        }
        if (!refusal.lacksTopic()) {
            owner.countRejected(next(), refusal);
            refuseWaiting(refusal);
        } else if (failureCount < TOPIC_ATTEMPTS) {
            backOff(refusal.message());
        } else {
            owner.countRejected(next(), refusal);
            askForRetry(refusal);
        }
        return true;
    }

    private PendingBatch take() {
        owner.chargeRecords(-next().bytes());
        return waiting.remove();
    }

    private void send(PendingBatch batch, QueueAddress to) {
        Stamp stamp = batch.stamp;
        if (stamp == null || !batch.isIdempotent() && stamp.epoch() != epoch) {
            stamp = ownStamp(batch.count());
            batch.stamp = stamp;
        }
        boolean first = sentCount++ == 0;
        owner.underWay(batch.bytes());
        owner.appender.append(
                to,
                new Stamp(
                        stamp.producerId(),
                        stamp.epoch(),
                        stamp.sequence(),
                        first && isOldest(batch),
                        stamp.transactional()),
                batch.count(),
                batch.messages(),
                new Attempt(batch, first));
    }

    private Stamp ownStamp(int count) {
        if (epoch == 0) {
            epoch = owner.nextEpoch();
            nextSequence = 0;
        }
        Stamp stamp = new Stamp(owner.producerId, epoch, nextSequence, false);
        nextSequence = Stamp.next(nextSequence, count);
        return stamp;
    }

    /**
     * Returns whether no earlier batch of the producer can still be on its way to a stream that has no state for that
     * producer. Such a batch may have gone to another node. But a client resends a batch only when all earlier ones
     * have their outcome, and an idempotent sarama has only one request open.
     */
    private boolean isOldest(PendingBatch batch) {
        Stamp stamp = batch.identity.stamp();
        return stamp == null
                || stamp.sequence() == 0
                || stamp.equals(missing)
                || !followsMissing(batch)
                        && (batch.call.fearsRefusal() || lastStored != null && stamp.follows(lastStored));
    }

    private boolean mayFollowGap(PendingBatch batch) {
        return !isOldest(batch) && !(lastStored != null && batch.stamp != null && lastStored.follows(batch.stamp));
    }

    private boolean followsMissing(PendingBatch batch) {
        return missing != null && batch.stamp != null && batch.stamp.follows(missing);
    }

    /** One append of a batch. */
    private final class Attempt implements AdapterAppender.Appended {
        private final PendingBatch batch;
        private final boolean first;

        /** @param first whether no other batch was in flight */
        Attempt(PendingBatch batch, boolean first) {
            this.batch = batch;
            this.first = first;
        }

        @Override
        public void stored(long firstOffset) {
            owner.underWay(-batch.bytes());
            failureCount = 0;
            if (missing != null && batch.stamp != null && !missing.follows(batch.stamp)) {
                missing = null;
            }
            lastStored = batch.stamp;
            batch.stored(firstOffset);
            attemptEnded();
        }

        @Override
        public void refused(Refusal refusal) {
            owner.underWay(-batch.bytes());
            ErrorCode code = refusal.code;
            batch.inDoubt |= code == ErrorCode.UNAVAILABLE || code == ErrorCode.INTERNAL;
            // A new topic may reach a shard later than this node.
            boolean mayPass = code.retryable() || code == ErrorCode.INTERNAL || code == ErrorCode.NOT_FOUND;
            // Only a new attempt reveals whether the cause was an eviction.
            mayPass |= code == ErrorCode.FORBIDDEN && refusal.lacksCause() && clientRenumbers();
            batch.awaitsRecheck = owner.rechecks.isDue(batch, refusal);
            if (mayPass || batch.awaitsRecheck || !returned.isEmpty() || code == ErrorCode.CONFLICT && !first) {
                returned.add(batch);
                owner.chargeRecords(batch.bytes());
                if (mayPass) {
                    backOff(refusal.reason);
                }
            } else if (batch.inDoubt) {
                // Later batches may be stored too, so they must not get new stamps.
                askForRetry(BatchRefusal.BEHIND);
                barrier = new RetryBarrier(batch, BatchRefusal.BEHIND);
                expectAgain(List.of(batch));
                refuse(batch, BatchRefusal.IN_DOUBT);
            } else {
                // After a gap librdkafka changes its epoch, which would duplicate a missing batch whose outcome is
                // unknown.
                refuse(
                        batch,
                        code == ErrorCode.CONFLICT && mayFollowGap(batch) ? BatchRefusal.BEHIND : explained(refusal));
            }
            attemptEnded();
        }

        /** Whether the client sends its later batches again under a new epoch, unless the error is fatal for it. */
        private boolean clientRenumbers() {
            return batch.isIdempotent() && batch.writer() == null;
        }

        private BatchRefusal explained(Refusal refusal) {
            if (refusal.isOfEvictedProducer() && clientRenumbers()) {
                // The later batches may be stored too, and a new epoch would store them twice.
                return new BatchRefusal(KafkaError.PRODUCER_FENCED, refusal.reason);
            }
            if (refusal.code == ErrorCode.QUOTA_EXCEEDED) {
                // Most clients drop the text of an error. The event has no usage, so that its repeats merge.
                owner.client.report("a batch was refused: " + refusal.reason.replaceFirst(", \\d+ are in use", ""));
            }
            return OversizedRecords.explain(owner.client, batch, BatchRefusal.of(refusal));
        }
    }

    private void attemptEnded() {
        if (--sentCount == 0 && !returned.isEmpty()) {
            returned.sort(PendingBatch.OLDEST_FIRST.reversed());
            returned.forEach(waiting::addFirst);
            returned.clear();
            if (barrier != null) {
                askForRetry(barrier.reason);
            }
        }
        owner.sendSoon();
    }

    void notOpened(String group, String reason) {
        if (address != null && address.group().equals(group)) {
            backOff(reason);
        }
    }

    private void backOff(String reason) {
        lastFailure = reason;
        if (!backsOff) {
            backsOff = true;
            long delayMs = Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS << Math.min(failureCount++, Short.SIZE));
            owner.after(delayMs, () -> {
                backsOff = false;
                owner.sendSoon();
            });
        }
    }

    /** Refuses all batches that are not in flight with a retriable error, because the client would soon time out. */
    void giveBack() {
        if (!waiting.isEmpty() && next().call.wantsAnswer()) {
            askForRetry(BatchRefusal.retry(
                    failureCount > 0 ? lastFailure : "it waited too long for a publish rate, or for its shard"));
        }
    }

    private void askForRetry(BatchRefusal reason) {
        if (!waiting.isEmpty() && (barrier == null || barrier.isBehind(next()))) {
            barrier = new RetryBarrier(next(), reason);
        }
        expectAgain(List.copyOf(waiting));
        refuseWaiting(reason);
    }

    private void expectAgain(List<PendingBatch> batches) {
        if (!batches.isEmpty() && !batches.get(0).isIdempotent()) {
            refused = refused == null ? new RefusedRecords(owner) : refused;
            refused.addFirst(batches);
        }
    }

    void close() {
        if (refused != null) {
            refused.forget();
        }
    }

    private void refuseWaiting(BatchRefusal reason) {
        while (!waiting.isEmpty()) {
            refuse(take(), reason);
        }
    }

    private void refuse(PendingBatch batch, BatchRefusal reason) {
        if (batch.isIdempotent()) {
            // The lane does not wait for a batch with a final refusal. The stream then checks the gap behind that
            // batch.
            boolean comesAgain = batch.inDoubt || !reason.isFinal();
            missing = followsMissing(batch) ? missing : comesAgain ? batch.stamp : null;
        } else if (batch.stamp != null) {
            epoch = 0;
        }
        batch.refuse(reason);
    }
}
