package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.machine.ModelQueue.Message;
import io.sluice.queuegroups.machine.ModelQueue.ModelConsumer;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The lanes of a {@link ModelQueue}: whose turn it is, and who loses a message when the queue is full. */
final class ModelLanes {
    private final ModelQueue queue;
    private boolean exist;

    /** The queue has no lanes any more, and what is in them goes in the order of publishing. */
    private boolean inOrder;

    private boolean byPriority;
    private long ageMs;

    ModelLanes(ModelQueue queue) {
        this.queue = queue;
    }

    static int laneOf(Messages.Spec spec, QueueOptions options) {
        String fairBy = options.get(QueueOption.FAIR_BY);
        if (options.get(QueueOption.PRIORITY)) {
            return 1 + (spec.priority() < 0 ? 4 : spec.priority());
        }
        if (fairBy.isEmpty()) {
            return 0;
        }
        ByteBuffer message = Messages.encode(List.of(spec));
        long hash = fairBy.equals("key")
                ? MessageFormat.keyHash(message, 0)
                : MessageFormat.headerHash(message, 0, Messages.HEADER.getBytes(StandardCharsets.UTF_8));
        return (int) (hash ^ hash >>> 32);
    }

    boolean exist() {
        return exist;
    }

    boolean takeTurns() {
        return exist && !inOrder;
    }

    boolean inOneList(Message one, Message other) {
        return one.key.equals(other.key)
                && (!exist || one.lane == other.lane || inOrder && one.deliveries + other.deliveries == 0);
    }

    /** After a definition: lanes go when they are empty. */
    void arrange() {
        QueueOptions options = queue.options;
        boolean wanted = wanted();
        exist = wanted || exist && !ready().isEmpty();
        inOrder = !wanted && queue.owner.version >= 2;
        if (wanted) {
            byPriority = options.get(QueueOption.PRIORITY);
            ageMs = options.get(QueueOption.PRIORITY_AGE_MS);
        }
    }

    /** Before a publish: from format version 6, lanes that were switched off go once they are empty. */
    void closeIfIdle() {
        if (exist && queue.owner.version >= 6 && !wanted() && ready().isEmpty()) {
            exist = false;
        }
    }

    private boolean wanted() {
        return queue.options.get(QueueOption.PRIORITY)
                || !queue.options.get(QueueOption.FAIR_BY).isEmpty();
    }

    private List<Message> ready() {
        return queue.idle.values().stream()
                .filter(message -> message.deliveries == 0)
                .toList();
    }

    Message firstToDrop() {
        List<Message> ready = ready();
        if (!exist || ready.isEmpty()) {
            return queue.idle.firstEntry().getValue();
        }
        Map<Integer, Long> lengths =
                ready.stream().collect(Collectors.groupingBy(message -> message.lane, Collectors.counting()));
        int longest = lengths.entrySet().stream()
                .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .orElseThrow()
                .getKey();
        return ready.stream()
                .filter(message -> message.lane == longest)
                .min(Comparator.comparingLong(message -> message.position))
                .orElseThrow();
    }

    /** No message of another lane should have come first. */
    void checkTurn(Message given, Collection<ModelConsumer> consumers, long nowMs, MachineLimits limits) {
        // Where few runs may be checked out or wait, those that came back go first.
        boolean tight = limits.maxUnsettledRunsPerQueue() < 100 || limits.maxUnsettledRunsPerTenant() < 100;
        if (!exist || inOrder || given.alone || tight) {
            return;
        }
        long rank = rank(given, consumers);
        for (Message other : queue.idle.values()) {
            boolean waits = !other.alone && !other.dead && other.expiryMs > nowMs && other.notBeforeMs <= nowMs;
            if (waits && other.lane != given.lane) {
                assertThat(rank)
                        .as("%s in lane %s comes before %s in lane %s", given, given.lane, other, other.lane)
                        .isLessThanOrEqualTo(rank(other, consumers));
            }
        }
    }

    private long rank(Message message, Collection<ModelConsumer> consumers) {
        if (byPriority) {
            int priority = message.lane >= 1 && message.lane <= 10 ? message.lane - 1 : 4;
            return message.publishedMs - priority * ageMs;
        }
        return consumers.stream()
                .flatMap(consumer -> consumer.out.values().stream())
                .filter(out -> out.lane == message.lane)
                .count();
    }
}
