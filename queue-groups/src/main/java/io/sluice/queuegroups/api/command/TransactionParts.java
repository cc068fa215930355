package io.sluice.queuegroups.api.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The fields that make a {@link PublishCommand} a transaction over several groups.
 *
 * <p>Layout: {@code u64 groupId} for each section, {@code u16 count}, then for each settlement {@code u64 groupId,
 * u64 consumer, u32 epoch} and its fields as in {@link SettleCommand}.
 *
 * @param groupIds the group of each section
 */
public record TransactionParts(List<Long> groupIds, List<Pushed> settlements) {

    /** Settles pushed deliveries. @param consumer its sender number, under the origin of the command */
    public record Pushed(long groupId, long consumer, int epoch, SettleCommand.Settlement settlement) {
        /** As the epoch: {@code consumer} is the sender of a CLAIM, and its presence gets the first tag as a mark. */
        public static final int MARK = -1;
    }

    void write(PayloadWriter out) {
        groupIds.forEach(out::i64);
        out.u16(settlements.size());
        for (Pushed pushed : settlements) {
            pushed.settlement.write(out.i64(pushed.groupId).i64(pushed.consumer).i32(pushed.epoch));
        }
    }

    static TransactionParts read(PayloadReader in, int sectionCount) {
        List<Long> groupIds = new ArrayList<>(sectionCount);
        for (int i = 0; i < sectionCount; i++) {
            groupIds.add(in.i64());
        }
        List<Pushed> settlements = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            settlements.add(new Pushed(in.i64(), in.i64(), in.i32(), SettleCommand.Settlement.read(in)));
        }
        return new TransactionParts(groupIds, settlements);
    }
}
