package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;

/**
 * Finds the partition of a message in one queue. Clients, gateways and machines must agree, so the rule never changes.
 *
 * @param orderHeader takes the place of the key, unless it is empty
 * @param idHeader decides for a message without a key, so that its repeats meet it; may be empty
 * @param neutralKey counts as no key; may be empty
 */
public record Partitioner(int count, String orderHeader, String idHeader, String neutralKey) {
    /** The partition of a message that may go anywhere. */
    public static final int ANY = -1;

    public static Partitioner of(String queue, QueueOptions options) {
        GroupForm form = options.get(QueueOption.FORM);
        String orderBy = form == GroupForm.STATE ? "" : options.get(QueueOption.ORDER_BY);
        String idHeader = options.get(QueueOption.DEDUPE_HEADER);
        // AMQP's default exchange makes the queue's name the key of every message.
        boolean unordered = form == GroupForm.WORK && !options.get(QueueOption.ORDER_BY_KEY) && idHeader.isEmpty();
        String name = options.has(QueueOption.ALIAS) ? options.get(QueueOption.ALIAS) : queue;
        return new Partitioner(
                Partitions.count(options),
                orderBy.substring(orderBy.indexOf(':') + 1),
                idHeader,
                unordered ? name : "");
    }

    /** Its partition, or {@link #ANY}. */
    public int partition(Message message) {
        if (orderHeader.isEmpty() && !message.key().isEmpty()) {
            return message.key().equals(neutralKey) ? ANY : Partitions.ofKey(message.key(), count);
        }
        String value = header().isEmpty() ? null : message.headers().get(header());
        return value == null ? ANY : Partitions.ofKey(value, count);
    }

    /**
     * The same for a message in wire form, whose fields lie within it. One with a {@link Deferral} waits at partition
     * 0, and gets its own partition afterwards.
     */
    public int partition(ByteBuffer messages, int position) {
        return Deferral.isIn(messages, position) ? 0 : finalPartition(messages, position);
    }

    /** The same, without regard to a deferral. */
    public int finalPartition(ByteBuffer messages, int position) {
        int keyAt = position + MessageFormat.FIXED_BYTES;
        boolean keyed = (MessageFormat.flags(messages, position) & MessageFormat.HAS_KEY) != 0;
        if (orderHeader.isEmpty() && keyed && messages.getChar(keyAt) > 0) {
            return !neutralKey.isEmpty()
                            && MessageFormat.key(messages, position).equals(neutralKey)
                    ? ANY
                    : Partitions.ofKey(messages, keyAt + Short.BYTES, messages.getChar(keyAt), count);
        }
        int value = header().isEmpty()
                ? -1
                : MessageFormat.headerPosition(messages, position, header().getBytes(StandardCharsets.UTF_8));
        return value < 0 ? ANY : Partitions.ofKey(messages, value + Integer.BYTES, messages.getInt(value), count);
    }

    private String header() {
        return orderHeader.isEmpty() ? idHeader : orderHeader;
    }

    /**
     * For messages that may go anywhere: the first partition from that turn on that is not stalled, if there is one.
     */
    public int inTurn(long turn, IntPredicate stalled) {
        int skipped = 0;
        while (skipped < count && stalled.test(Math.floorMod(turn + skipped, count))) {
            skipped++;
        }
        return Math.floorMod(turn + skipped, count);
    }
}
