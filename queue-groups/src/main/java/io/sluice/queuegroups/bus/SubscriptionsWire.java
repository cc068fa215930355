package io.sluice.queuegroups.bus;

import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the statistics of subscriptions between nodes: {@code u8 version, u32 count}, then the components of each
 * record, in order. A string begins with its length as a {@code u16}, and the booleans and the mode share one byte. The
 * selector and {@code out} are present only if a bit in that byte is set. The offsets of a stream follow the list.
 */
final class SubscriptionsWire implements LocalCodec.WireForm<SubscriptionList> {
    private static final byte VERSION = 1;
    private static final int DURABLE = 1;
    private static final int PAUSED = 2;
    private static final int WHERE = 4;
    private static final int OUT = 8;
    /** The two bits from this one on contain the ordinal of the mode. */
    private static final int MODE_SHIFT = 4;

    @Override
    public void write(Buffer target, SubscriptionList list) {
        target.appendByte(VERSION).appendInt(list.subscriptions().size());
        for (SubscriptionStats stats : list.subscriptions()) {
            RecordLayout.writeName(target, stats.name());
            RecordLayout.writeName(target, stats.filter());
            target.appendByte((byte) ((stats.durable() ? DURABLE : 0)
                            | (stats.paused() ? PAUSED : 0)
                            | (stats.mode().ordinal() << MODE_SHIFT)
                            | (stats.out() == 0 ? 0 : OUT)
                            | (stats.where().isEmpty() ? 0 : WHERE)))
                    .appendInt(stats.consumers());
            target.appendLong(stats.lag()).appendLong(stats.lagBytes()).appendLong(stats.oldestAgeMs());
            target.appendLong(stats.unacked()).appendLong(stats.missed());
            if (!stats.where().isEmpty()) {
                RecordLayout.writeName(target, stats.where());
            }
            if (stats.out() != 0) {
                target.appendLong(stats.out());
            }
        }
        if (list.subscriptions().stream().anyMatch(stats -> stats.offset() != 0)) {
            list.subscriptions().forEach(stats -> target.appendLong(stats.offset()));
        }
    }

    @Override
    public SubscriptionList read(Buffer source, int position) {
        WireCursor in = new WireCursor(source, position);
        CommandWire.requireVersion(in.u8(), VERSION);
        List<SubscriptionStats> subscriptions = new ArrayList<>();
        for (int left = in.i32(); left > 0; left--) {
            String name = in.name();
            String filter = in.name();
            int bits = in.u8();
            subscriptions.add(new SubscriptionStats(
                    name,
                    filter,
                    (bits & DURABLE) != 0,
                    (bits & PAUSED) != 0,
                    in.i32(),
                    in.i64(),
                    in.i64(),
                    in.i64(),
                    in.i64(),
                    in.i64(),
                    /* offset= */ 0,
                    (bits & WHERE) == 0 ? "" : in.name(),
                    (bits & OUT) == 0 ? 0 : in.i64(),
                    SubscriptionMode.values()[(bits >> MODE_SHIFT) & 3]));
        }
        subscriptions.replaceAll(
                stats -> in.position() + Long.BYTES <= source.length() ? stats.withOffset(in.i64()) : stats);
        return new SubscriptionList(subscriptions);
    }
}
