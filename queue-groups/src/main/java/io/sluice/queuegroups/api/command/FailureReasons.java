package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The reasons for the settlements of a SETTLE or SETTLE_RECEIPTS. Equal reasons are stored once.
 *
 * <p>Layout, with the flag {@link #FLAG} and after the command's other fields: {@code u16 count}, a {@code u16} for
 * each settlement, and then {@code count} messages; see {@link FailureReason}.
 *
 * @param numbers for each settlement, the number of its reason from 1, or 0 if it has none. Empty without any reason
 * @param messages the reasons in wire format. In the machine, their bodies may be encrypted
 */
public record FailureReasons(List<Integer> numbers, int count, ByteBuffer messages) {
    public static final FailureReasons NONE = new FailureReasons(List.of(), 0, PayloadWriter.NOTHING);
    public static final int FLAG = 0x10;
    /** A gateway begins a new command after this many reasons, so that commands stay small. */
    public static final int MAX_COUNT = 32;
    /**
     * A range of tags gives its reason to at most this many messages, because each becomes a run of its own. Once a
     * nack has reached this number, its further ranges have no reason.
     */
    public static final int MAX_MESSAGES = 1_000;

    /** @param bySettlement the reasons by the index of their settlement */
    public static FailureReasons of(Map<Integer, FailureReason> bySettlement, int settlementCount) {
        if (bySettlement.isEmpty()) {
            return NONE;
        }
        Map<FailureReason, Integer> distinct = new LinkedHashMap<>();
        List<Integer> numbers = new ArrayList<>(settlementCount);
        for (int i = 0; i < settlementCount; i++) {
            FailureReason reason = bySettlement.get(i);
            if (reason != null) {
                distinct.putIfAbsent(reason, distinct.size() + 1);
            }
            numbers.add(reason == null ? 0 : distinct.getOrDefault(reason, 0));
        }
        List<ByteBuffer> each =
                distinct.keySet().stream().map(FailureReason::toMessage).toList();
        ByteBuffer all = ByteBuffer.allocate(
                each.stream().mapToInt(ByteBuffer::remaining).sum());
        each.forEach(all::put);
        return new FailureReasons(numbers, each.size(), all.flip());
    }

    /** Returns whether the command is a settlement with reasons. */
    public static boolean areIn(ShardCommand command) {
        return (command.type() == CommandType.SETTLE || command.type() == CommandType.SETTLE_RECEIPTS)
                && (command.flags() & FLAG) != 0;
    }

    /** Returns the same settlements without their reasons. */
    public static ShardCommand removeFrom(ShardCommand command) {
        PayloadReader in = new PayloadReader(command);
        Payload plain;
        if (command.type() == CommandType.SETTLE) {
            SettleCommand old = SettleCommand.read(in);
            plain = new SettleCommand(
                    old.epoch(), old.lastFrame(), old.frames(), old.settlements(), old.sent(), old.timeoutState());
        } else {
            plain = new SettleReceiptsCommand(SettleReceiptsCommand.read(in).settlements());
        }
        return plain.from(command.tenantId(), command.groupId(), command.origin(), command.sender());
    }

    int flags() {
        return count == 0 ? 0 : FLAG;
    }

    void write(PayloadWriter out) {
        if (count > 0) {
            out.u16(count);
            numbers.forEach(out::u16);
        }
    }

    /** Reads the rest of the payload. */
    static FailureReasons read(PayloadReader in, int settlementCount) {
        if ((in.flags() & FLAG) == 0) {
            return in.endWith(NONE);
        }
        int count = in.u16();
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < settlementCount; i++) {
            numbers.add(in.u16());
        }
        if (count == 0 || numbers.stream().anyMatch(number -> number > count)) {
            throw in.malformed("a settlement names a reason beyond the " + count + " that follow");
        }
        return new FailureReasons(numbers, count, in.rest());
    }
}
