package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Figures of subscriptions between nodes: {@code u8 version, u32 count}, then of each what the record has, in order; a
 * string has its length before it, as u16, and the booleans share a byte. The selector and {@code out} are there
 * only if a bit of that byte says so. The offsets of a stream follow the list.
 */
final class SubscriptionsWire implements LocalCodec.WireForm<SubscriptionList> {
    private static final byte VERSION = 1;
    private static final int DURABLE = 1;
    private static final int PAUSED = 2;
    private static final int WHERE = 4;
    private static final int OUT = 8;
    /** Of one subscription, without its strings. */
    private static final int NUMBERS_BYTES = 45;

    @Override
    public void write(Buffer target, SubscriptionList list) {
        target.appendByte(VERSION).appendInt(list.subscriptions().size());
        for (SubscriptionStats stats : list.subscriptions()) {
            text(target, stats.name());
            text(target, stats.filter());
            target.appendByte((byte) ((stats.durable() ? DURABLE : 0)
                            | (stats.paused() ? PAUSED : 0)
                            | (stats.out() == 0 ? 0 : OUT)
                            | (stats.where().isEmpty() ? 0 : WHERE)))
                    .appendInt(stats.consumers());
            target.appendLong(stats.lag()).appendLong(stats.lagBytes()).appendLong(stats.oldestAgeMs());
            target.appendLong(stats.unacked()).appendLong(stats.missed());
            if (!stats.where().isEmpty()) {
                text(target, stats.where());
            }
            if (stats.out() != 0) {
                target.appendLong(stats.out());
            }
        }
        if (list.subscriptions().stream().anyMatch(stats -> stats.offset() != 0)) {
            list.subscriptions().forEach(stats -> target.appendLong(stats.offset()));
        }
    }

    private static void text(Buffer target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        target.appendUnsignedShort(bytes.length).appendBytes(bytes);
    }

    @Override
    public SubscriptionList read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        List<SubscriptionStats> subscriptions = new ArrayList<>();
        int at = position + 5;
        for (int left = source.getInt(position + 1); left > 0; left--) {
            int filterAt = at + 2 + source.getUnsignedShort(at);
            int numbersAt = filterAt + 2 + source.getUnsignedShort(filterAt);
            int whereAt = numbersAt + NUMBERS_BYTES;
            int end =
                    (source.getByte(numbersAt) & WHERE) == 0 ? whereAt : whereAt + 2 + source.getUnsignedShort(whereAt);
            boolean hasOut = (source.getByte(numbersAt) & OUT) != 0;
            subscriptions.add(new SubscriptionStats(
                    source.getString(at + 2, filterAt),
                    source.getString(filterAt + 2, numbersAt),
                    (source.getByte(numbersAt) & DURABLE) != 0,
                    (source.getByte(numbersAt) & PAUSED) != 0,
                    source.getInt(numbersAt + 1),
                    source.getLong(numbersAt + 5),
                    source.getLong(numbersAt + 13),
                    source.getLong(numbersAt + 21),
                    source.getLong(numbersAt + 29),
                    source.getLong(numbersAt + 37),
                    0,
                    end == whereAt ? "" : source.getString(whereAt + 2, end),
                    hasOut ? source.getLong(end) : 0));
            at = end + (hasOut ? Long.BYTES : 0);
        }
        for (int i = 0; i < subscriptions.size() && at + Long.BYTES <= source.length(); i++) {
            subscriptions.set(i, subscriptions.get(i).at(source.getLong(at)));
            at += Long.BYTES;
        }
        return new SubscriptionList(subscriptions);
    }
}
