package io.sluice.client;

import io.sluice.protocol.Message;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.frame.GroupPartitions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Routes a publisher's messages directly to their partitions, through one producer for each partition.
 *
 * <p>A message can also be sent under the queue's <em>plain name</em>, without a partition, through the publisher's
 * first producer (the <em>home</em> producer). The server then forwards it to its partition. A direct message could
 * overtake a forwarded one. So a queue that was used by its plain name keeps that route until it gets more partitions.
 * Safe for any thread.
 */
final class PartitionChannels {
    /** The maximum number of messages without a message key that go to one partition while its batch fills. */
    private static final int TURN_COUNT = 256;

    private final ProducerChannel home;
    private final String group;
    private final Map<Integer, ProducerChannel> channels = new HashMap<>();
    private volatile Map<String, Partitioner> direct = Map.of();

    /** A bit for the hash of each queue that was used by its plain name. A collision only costs speed. */
    private volatile long plainBits;

    private boolean stopped;
    private long openedCount;
    private int turn;
    private int leftInTurn;

    PartitionChannels(ProducerChannel home, String group) {
        this.home = home;
        this.group = group;
    }

    private static long bitOf(String queue) {
        return 1L << (queue.hashCode() & (Long.SIZE - 1));
    }

    /** Updates which queues are reached directly, from the server's list. Returns whether there is any such queue. */
    synchronized boolean learn(List<GroupPartitions.Divided> queues) {
        Map<String, Partitioner> next = new HashMap<>();
        for (GroupPartitions.Divided each : queues) {
            if (!stopped
                    && (each.grown() || direct.containsKey(each.queue()) || (plainBits & bitOf(each.queue())) == 0)) {
                next.put(each.queue(), each.partitioner());
            }
        }
        // A lagging node may not report the queues yet. Messages by the plain name must then wait for the direct ones.
        if (next.isEmpty() && !direct.isEmpty()) {
            home.buffer().followPartitions();
        }
        direct = next;
        return !next.isEmpty();
    }

    PublishBuffer bufferFor(String queue, Message message) {
        return (plainBits & bitOf(queue)) != 0 && !direct.containsKey(queue) ? home.buffer() : choose(queue, message);
    }

    private synchronized PublishBuffer choose(String queue, Message message) {
        Partitioner partitioner = direct.get(queue);
        if (partitioner == null) {
            plainBits |= bitOf(queue);
            return home.buffer();
        }
        int own = partitioner.partition(message);
        int partition = own == Partitioner.ANY ? inTurn(partitioner) : own;
        ProducerChannel channel = channels.get(partition);
        if (channel == null || channel.buffer().hasFailed()) {
            channel = home.openPartition(partition, partitioner.count(), ++openedCount);
            channels.put(partition, channel);
        }
        return channel.buffer();
    }

    /**
     * Chooses the partition of a message without a message key. The choice is random. With a round-robin counter for
     * all queues, a program that alternates between queues could always hit the same partitions of each.
     */
    private int inTurn(Partitioner partitioner) {
        ProducerChannel last = channels.get(Math.floorMod(turn, partitioner.count()));
        if (--leftInTurn <= 0 || last == null || !last.buffer().withOutbox(Outbox::isFilling)) {
            leftInTurn = TURN_COUNT;
            turn = ThreadLocalRandom.current().nextInt();
        }
        return partitioner.inTurn(
                turn,
                each -> channels.containsKey(each)
                        && channels.get(each).buffer().isStalled());
    }

    /**
     * Keeps the order around a transaction, which always uses the plain name. If it publishes to a queue that is
     * reached directly, it waits for the earlier direct messages, and all later messages use the plain name too.
     */
    synchronized void beforeCommit(Transaction.Content content) {
        String prefix = group + "/";
        for (Transaction.Addressed each : content.messages()) {
            String queue = each.queue().startsWith(prefix) ? each.queue().substring(prefix.length()) : each.queue();
            plainBits |= bitOf(queue);
            if (direct.containsKey(queue)) {
                stop();
                home.buffer().followPartitions();
            }
        }
    }

    /** Routes no further message directly. Returns the partitions' producers that were opened. */
    synchronized List<ProducerChannel> stop() {
        stopped = true;
        direct = Map.of();
        return List.copyOf(channels.values());
    }
}
