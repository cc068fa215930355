package io.sluice.queuegroups.bus;

import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.ShardEvent.Resumed;
import io.sluice.queuegroups.api.ShardEvent.RoleChanged;
import io.sluice.queuegroups.api.ShardEvent.Subscribed;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes the fields of {@code Subscribed}, {@code Resumed} and {@code RoleChanged}; see {@link EventWire}. */
final class SubscribedWire {
    /** The bit that marks unacked messages as failed. It is stored in the highest bit of their size. */
    private static final long FAILED = Long.MIN_VALUE;

    private SubscribedWire() {}

    static void write(Buffer out, Subscribed event) {
        writeHead(out, event);
        writeTail(out, event);
    }

    /** The offset and the role end an event, where older nodes skip them. They are left out if neither is set. */
    private static void writeTail(Buffer out, Subscribed event) {
        if (event.offset() != 0 || event.role() != ConsumerRole.NONE) {
            out.appendLong(event.offset()).appendByte((byte) event.role().ordinal());
        }
    }

    private static void writeHead(Buffer out, Subscribed event) {
        QueueBounds bounds = event.bounds();
        out.appendInt(event.epoch()).appendByte((byte) (event.ordersByKey() ? 1 : 0));
        out.appendLong(bounds.maxMessages()).appendLong(bounds.maxBytes()).appendLong(bounds.ttlMs());
    }

    /** @param end the position after the event */
    static Subscribed read(long sender, WireCursor in, int end) {
        return readTail(readHead(sender, in), in, end);
    }

    private static Subscribed readTail(Subscribed head, WireCursor in, int end) {
        if (in.position() + Long.BYTES + 1 > end) {
            return head;
        }
        return new Subscribed(
                head.sender(),
                head.epoch(),
                head.ordersByKey(),
                head.bounds(),
                in.i64(),
                ConsumerRole.values()[in.u8()]);
    }

    private static Subscribed readHead(long sender, WireCursor in) {
        return new Subscribed(sender, in.i32(), in.u8() != 0, new QueueBounds(in.i64(), in.i64(), in.i64()));
    }

    /** The demotions end the event, and are left out if there were none. */
    static void write(Buffer out, RoleChanged event) {
        out.appendInt(event.epoch()).appendByte((byte) event.role().ordinal());
        if (event.demotions() != 0) {
            out.appendInt(event.demotions());
        }
    }

    static RoleChanged readRole(long sender, WireCursor in, int end) {
        int epoch = in.i32();
        ConsumerRole role = ConsumerRole.values()[in.u8()];
        return new RoleChanged(sender, epoch, role, in.position() + Integer.BYTES > end ? 0 : in.i32());
    }

    static void write(Buffer out, Resumed event) {
        writeHead(out, event.consumer());
        SubscriptionSpec spec = event.subscription();
        RecordLayout.writeText(out, spec.name());
        RecordLayout.writeText(out, spec.filter());
        RecordLayout.writeText(out.appendByte((byte) (spec.durable() ? 1 : 0)), spec.options());
        out.appendInt(event.held().size());
        for (Resumed.Held each : event.held()) {
            ClientTags tags = each.tags();
            out.appendLong(tags.firstTag()).appendInt(tags.count()).appendLong(tags.clientTag());
            out.appendInt(each.key()).appendLong(each.bytes() | (each.failed() ? FAILED : 0));
        }
        writeTail(out, event.consumer());
    }

    static Resumed readResumed(long sender, WireCursor in, int end) {
        Subscribed consumer = readHead(sender, in);
        SubscriptionSpec spec = new SubscriptionSpec(in.text(), in.text(), in.u8() != 0).withOptions(in.text());
        List<Resumed.Held> unacked = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            ClientTags tags = new ClientTags(in.i64(), in.i32(), in.i64());
            int key = in.i32();
            long sized = in.i64();
            unacked.add(new Resumed.Held(tags, key, sized & ~FAILED, (sized & FAILED) != 0));
        }
        return new Resumed(readTail(consumer, in, end), spec, unacked);
    }
}
