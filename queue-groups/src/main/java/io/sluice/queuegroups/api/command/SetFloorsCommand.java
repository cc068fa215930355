package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.GroupFloor;
import java.util.ArrayList;
import java.util.List;

/**
 * Sets the {@link GroupFloor} of some streams of a group. It can always lower a floor. It raises a floor only if it is
 * complete, and was read later than every command that the stream has applied. So commands may arrive in any order.
 *
 * <p>Layout 7: {@code u64 readMs, u8 complete, u16 count}, then for each stream
 * {@code u64 queueId, u64 offset, string consumerGroup}.
 *
 * @param readMs the time of the home group's shard at which the offsets were read
 * @param complete whether the floors cover all consumer groups, and not just one
 */
public record SetFloorsCommand(long readMs, boolean complete, List<Item> items) implements Payload {
    public static final int MAX_ITEMS = 128;

    public record Item(long queueId, GroupFloor floor) {}

    @Override
    public CommandType type() {
        return CommandType.SET_FLOORS;
    }

    @Override
    public int layout() {
        return FormatFeature.GROUP_FLOORS.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(readMs).u8(complete ? 1 : 0).u16(items.size());
        items.forEach(each -> out.i64(each.queueId).i64(each.floor.offset()).string(each.floor.consumerGroup()));
    }

    public static SetFloorsCommand read(PayloadReader in) {
        long readMs = in.i64();
        boolean complete = in.u8() != 0;
        List<Item> items = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            items.add(new Item(in.i64(), new GroupFloor(in.i64(), in.string())));
        }
        return in.endWith(new SetFloorsCommand(readMs, complete, items));
    }
}
