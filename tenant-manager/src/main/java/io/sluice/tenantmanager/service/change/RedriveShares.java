package io.sluice.tenantmanager.service.change;

import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits one redrive, which moves dead letters to another queue, into a command for each partition. It divides the
 * message count and the rate in proportion to the partitions' ready messages. It has no side effects.
 *
 * @param waiting the number of ready messages in each partition
 */
record RedriveShares(Redrives.Order order, List<QueuePart> parts, List<Long> waiting) {
    /** Returns why the order cannot be divided, or null. */
    @Nullable
    Refused refusal() {
        if (parts.size() > 1 && isLimited() && !order.where().isAll()) {
            return Refused.invalid(
                    "messages",
                    "partitions cannot share a count of matches: leave the count out, or name one partition, such as "
                            + parts.get(0).address());
        }
        long[] counts = counts();
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0 && lacksTarget(parts.get(i))) {
                return Refused.invalid(
                        "to",
                        "messages of " + parts.get(i).address()
                                + " can go only to a queue that has that partition: give queue '" + order.to() + "' "
                                + parts.get(i).queue().partitions() + " partitions, or name another one");
            }
        }
        long sending = sendingCount(counts);
        return order.perSecond() > 0 && order.perSecond() < sending
                ? Refused.invalid(
                        "messagesPerSecond",
                        sending + " partitions would each send at least one message a second: allow " + sending
                                + ", or redrive one partition at a time")
                : null;
    }

    /**
     * Returns a command for every partition, even one that sends nothing, so that none keeps the progress of an earlier
     * redrive.
     */
    List<RedriveCommand> commands() {
        long[] counts = counts();
        long[] beyondOne = divide(Math.max(0, order.perSecond() - sendingCount(counts)), counts);
        List<RedriveCommand> commands = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            QueuePart part = parts.get(i);
            long max = parts.size() == 1 || order.max() == Long.MAX_VALUE ? order.max() : counts[i];
            int perSecond = parts.size() == 1 || order.perSecond() == 0 ? order.perSecond() : 1 + (int) beyondOne[i];
            commands.add(
                    max == 0 || lacksTarget(part)
                            ? new RedriveCommand(
                                    part.queue().id(), /* toQueueId= */ 0, /* max= */ 0, /* perSecond= */ 1)
                            : new RedriveCommand(
                                    part.queue().id(), order.targetIn(part.group()), max, perSecond, order.where()));
        }
        return commands;
    }

    private boolean lacksTarget(QueuePart part) {
        return order.to() != null && order.targetIn(part.group()) == 0;
    }

    private boolean isLimited() {
        return order.max() < waiting.stream().mapToLong(Long::longValue).sum();
    }

    private long[] counts() {
        long[] all = waiting.stream().mapToLong(Long::longValue).toArray();
        return isLimited() ? divide(order.max(), all) : all;
    }

    private static long sendingCount(long[] counts) {
        return Arrays.stream(counts).filter(count -> count > 0).count();
    }

    /** Divides the amount in proportion to the weights. The shares add up to the amount, unless all weights are 0. */
    private static long[] divide(long amount, long[] weights) {
        long[] shares = new long[weights.length];
        long left = amount;
        long weightLeft = Arrays.stream(weights).sum();
        for (int i = 0; weightLeft > 0; i++) {
            shares[i] = Math.round(left * ((double) weights[i] / weightLeft));
            left -= shares[i];
            weightLeft -= weights[i];
        }
        return shares;
    }
}
