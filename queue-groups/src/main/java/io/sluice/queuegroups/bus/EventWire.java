package io.sluice.queuegroups.bus;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Confirmed;
import io.sluice.queuegroups.api.ShardEvent.ConsumerClosed;
import io.sluice.queuegroups.api.ShardEvent.ConsumerState;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.ShardEvent.Failed;
import io.sluice.queuegroups.api.ShardEvent.ProducerFenced;
import io.sluice.queuegroups.api.ShardEvent.ProducerLeft;
import io.sluice.queuegroups.api.ShardEvent.ProducerOpened;
import io.sluice.queuegroups.api.ShardEvent.ProducerOwned;
import io.sluice.queuegroups.api.ShardEvent.ReceiptsSettled;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.ShardEvent.Rejected;
import io.sluice.queuegroups.api.ShardEvent.Settled;
import io.sluice.queuegroups.api.ShardEvent.Subscribed;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes events between nodes: {@code u8 form, u64 origin, u16 shard, u64 term, u32 version, u8 light, u64 fairBytes,
 * u32 count}, then for each event {@code u32 length of all that follows, u8 kind, u64 sender} and its fields.
 *
 * <p>Bit 0 of {@code light} is {@link Sharing#servesLight}. With {@link FormatFeature#CREDIT_LIMITS}, the other bits
 * are the binary logarithm of {@link Sharing#maxCreditBytes}, or 0 without that limit.
 *
 * <p>The decoder skips fields that a newer release has added to an event. It also skips an event of an unknown kind,
 * which can only be the response to a command that this release never sends.
 */
final class EventWire implements LocalCodec.WireForm<EventBatch> {
    private static final byte VERSION = 1;

    @Override
    public void write(Buffer target, EventBatch batch) {
        target.appendByte(VERSION).appendLong(batch.origin()).appendShort((short) batch.shard());
        target.appendLong(batch.term()).appendInt(batch.version());
        writeSharing(target, batch.sharing(), batch.version());
        target.appendInt(batch.events().size());
        for (ShardEvent event : batch.events()) {
            int start = target.length();
            write(target.appendInt(0), event);
            target.setInt(start, target.length() - start - 4);
        }
    }

    private static void writeSharing(Buffer target, Sharing sharing, int version) {
        boolean limitsCredit = sharing.maxCreditBytes() > 0 && FormatFeature.CREDIT_LIMITS.isIn(version);
        int creditLog2 = limitsCredit ? Integer.numberOfTrailingZeros(sharing.maxCreditBytes()) : 0;
        target.appendByte((byte) ((creditLog2 << 1) | (sharing.servesLight() ? 1 : 0)));
        target.appendLong(sharing.fairBytes());
    }

    private static Sharing readSharing(WireCursor in) {
        int light = in.u8();
        int creditLog2 = light >> 1;
        return new Sharing((light & 1) != 0, in.i64(), creditLog2 == 0 ? 0 : 1 << creditLog2);
    }

    @Override
    public EventBatch read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        WireCursor in = new WireCursor(source, position + 1);
        long origin = in.i64();
        int shard = in.u16();
        long term = in.i64();
        int version = in.i32();
        Sharing sharing = readSharing(in);
        int count = in.count();
        List<ShardEvent> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int length = in.count();
            int end = in.position() + length;
            ShardEvent event = readEvent(in, end);
            if (event != null) {
                events.add(event);
            }
            in.skipTo(end);
        }
        return new EventBatch(origin, shard, term, version, sharing, events);
    }

    private static void write(Buffer out, ShardEvent event) {
        if (event instanceof Confirmed e) {
            writeConfirmed(start(out, 1, e), e);
        } else if (event instanceof Delivered e) {
            writeDelivered(start(out, 2, e), e);
        } else if (event instanceof Settled e) {
            start(out, 3, e).appendInt(e.epoch()).appendLong(e.settledFrames());
        } else if (event instanceof Rejected e) {
            start(out, 4, e).appendLong(e.firstSequence()).appendLong(e.lastSequence());
            refusal(out, e.code(), e.message());
        } else if (event instanceof ProducerOpened e) {
            start(out, 5, e).appendInt(e.epoch()).appendLong(e.lastSequence());
        } else if (event instanceof ProducerFenced e) {
            start(out, 6, e).appendInt(e.epoch());
        } else if (event instanceof Subscribed e) {
            SubscribedWire.write(start(out, 7, e), e);
        } else if (event instanceof ShardEvent.Resumed e) {
            SubscribedWire.write(start(out, 26, e), e);
        } else if (event instanceof ShardEvent.AckOverdue e) {
            start(out, 27, e).appendInt(e.epoch()).appendLong(e.tag()).appendLong(e.timeoutMs());
        } else if (event instanceof ConsumerClosed e) {
            refusal(start(out, 8, e).appendInt(e.epoch()), e.code(), e.message());
        } else if (event instanceof Failed e) {
            refusal(start(out, 9, e).appendByte((byte) e.type().wire()), e.code(), e.message());
        } else if (event instanceof ConsumerState e) {
            start(out, 10, e).appendInt(e.epoch()).appendLong(e.lastTag()).appendLong(e.settledFrames());
            out.appendInt(e.prefetchCount()).appendLong(e.prefetchBytes()).appendByte((byte) (e.attached() ? 1 : 0));
        } else if (event instanceof ShardEvent.PrefetchApplied e) {
            start(out, 25, e).appendInt(e.epoch()).appendInt(e.number()).appendLong(e.lastTag());
        } else if (event instanceof ProducerLeft e) {
            start(out, 11, e);
        } else if (event instanceof ProducerOwned e) {
            RecordLayout.writeText(start(out, 12, e), e.keyName());
        } else if (event instanceof Received e) {
            start(out, 13, e).appendLong(e.subscriptionId()).appendInt(e.parts().size());
            e.parts()
                    .forEach(part -> out.appendLong(part.firstTag())
                            .appendInt(part.count())
                            .appendLong(part.firstDeliveredMs())
                            .appendLong(part.firstPosition()));
        } else if (event instanceof ReceiptsSettled e) {
            byte[] gone = e.gone().toByteArray();
            start(out, 14, e).appendInt(e.acked()).appendInt(gone.length).appendBytes(gone);
        } else {
            writePart(out, event);
        }
    }

    private static void writePart(Buffer out, ShardEvent event) {
        if (event instanceof ShardEvent.OnTrial e) {
            start(out, 28, e).appendInt(e.epoch()).appendLong(e.tag()).appendInt(e.ownFailures());
            out.appendLong(e.aloneMs()).appendLong(e.besideOthersMs());
        } else if (event instanceof ShardEvent.RoleChanged e) {
            SubscribedWire.write(start(out, 29, e), e);
        } else {
            writeSessionState(out, event);
        }
    }

    private static void writeSessionState(Buffer out, ShardEvent event) {
        if (event instanceof ShardEvent.Claimed e) {
            start(out, 15, e).appendLong(e.presenceId()).appendByte((byte) (e.resumed() ? 1 : 0));
            writeState(out, e.state());
        } else if (event instanceof ShardEvent.AckedElsewhere e) {
            start(out, 47, e).appendInt(e.epoch()).appendLong(e.firstTag());
            out.appendLong(e.firstOffset()).appendInt(e.count());
        } else if (event instanceof ShardEvent.Decided e) {
            start(out, 41, e).appendLong(e.response());
        } else if (event instanceof ShardEvent.Transacted e) {
            StepOutcome outcome = e.outcome();
            start(out, 40, e).appendByte((byte) outcome.status().ordinal());
            out.appendLong(outcome.writer().producerId())
                    .appendInt(outcome.writer().epoch());
            writeState(out.appendLong(outcome.number()), outcome.entries());
        } else if (event instanceof ShardEvent.Declared e) {
            byte[] options = e.spec().options().toBytes();
            start(out, 16, e).appendByte((byte) (e.created() ? 1 : 0)).appendByte((byte) (e.local() ? 1 : 0));
            out.appendLong(e.messages()).appendInt(e.consumers());
            out.appendByte((byte) e.spec().flags()).appendLong(e.spec().idleMs());
            RecordLayout.writeText(
                    out.appendInt(options.length).appendBytes(options), e.spec().note());
        } else {
            writeRouting(out, event);
        }
    }

    private static void writeRouting(Buffer out, ShardEvent event) {
        if (event instanceof ShardEvent.RoutingApplied e) {
            start(out, 30, e);
        } else if (event instanceof ShardEvent.RoutingUnchanged e) {
            start(out, 32, e);
        } else if (event instanceof ShardEvent.Forwarding e) {
            start(out, 39, e).appendLong(e.firstSequence()).appendLong(e.lastSequence());
        } else if (event instanceof ShardEvent.Scheduled e) {
            start(out, 60, e).appendLong(e.sequence()).appendByte((byte) (e.replaced() ? 1 : 0));
        } else if (event instanceof ShardEvent.Returned e) {
            start(out, 31, e).appendLong(e.sequence()).appendInt(e.firstIndex()).appendInt(e.count());
        } else {
            throw new IllegalArgumentException("not for the wire: " + event);
        }
    }

    private static @Nullable ShardEvent readEvent(WireCursor in, int end) {
        int kind = in.u8();
        long sender = in.i64();
        return switch (kind) {
            case 1 -> new Confirmed(sender, in.i64(), in.i64(), in.position() + Long.BYTES <= end ? in.i64() : 0);
            case 2 ->
                new Delivered(
                        sender,
                        in.i32(),
                        in.i64(),
                        in.i64(),
                        in.i32(),
                        in.i32(),
                        in.i64(),
                        in.i64(),
                        in.i64(),
                        DeadLetterWire.read(in),
                        in.messages(),
                        in.position() + Long.BYTES <= end ? in.i64() : 0,
                        in.position() + Integer.BYTES <= end ? in.i32() : 0);
            case 3 -> new Settled(sender, in.i32(), in.i64());
            case 4 -> new Rejected(sender, in.i64(), in.i64(), ErrorCode.ofWire(in.u8()), in.text());
            case 5 -> new ProducerOpened(sender, in.i32(), in.i64());
            case 6 -> new ProducerFenced(sender, in.i32());
            case 7 -> SubscribedWire.read(sender, in, end);
            case 8 -> new ConsumerClosed(sender, in.i32(), ErrorCode.ofWire(in.u8()), in.text());
            case 9 -> failed(sender, in);
            case 10 -> new ConsumerState(sender, in.i32(), in.i64(), in.i64(), in.i32(), in.i64(), in.u8() != 0);
            case 11 -> new ProducerLeft(sender);
            case 12 -> new ProducerOwned(sender, in.text());
            case 13 -> received(sender, in);
            case 14 -> settled(sender, in);
            case 15 -> new ShardEvent.Claimed(sender, in.i64(), in.u8() != 0, state(in));
            case 16 -> new ShardEvent.Declared(sender, in.u8() != 0, in.u8() != 0, in.i64(), in.i32(), spec(in));
            case 30 -> new ShardEvent.RoutingApplied(sender);
            case 60 -> new ShardEvent.Scheduled(sender, in.i64(), in.u8() != 0);
            case 31 -> new ShardEvent.Returned(sender, in.i64(), in.i32(), in.i32());
            case 32 -> new ShardEvent.RoutingUnchanged(sender);
            case 39 -> new ShardEvent.Forwarding(sender, in.i64(), in.i64());
            case 25 -> new ShardEvent.PrefetchApplied(sender, in.i32(), in.i32(), in.i64());
            case 26 -> SubscribedWire.readResumed(sender, in, end);
            case 27 -> new ShardEvent.AckOverdue(sender, in.i32(), in.i64(), in.i64());
            case 28 -> new ShardEvent.OnTrial(sender, in.i32(), in.i64(), in.i32(), in.i64(), in.i64());
            case 29 -> SubscribedWire.readRole(sender, in, end);
            case 40 -> new ShardEvent.Transacted(sender, outcome(in));
            case 47 -> new ShardEvent.AckedElsewhere(sender, in.i32(), in.i64(), in.i64(), in.i32());
            case 41 -> new ShardEvent.Decided(sender, in.i64());
            default -> null;
        };
    }

    private static StepOutcome outcome(WireCursor in) {
        return new StepOutcome(
                StepOutcome.Status.values()[in.u8()],
                new TransactionStep.Writer(in.i64(), in.i32()),
                in.i64(),
                state(in));
    }

    private static void writeState(Buffer out, Map<String, String> state) {
        out.appendInt(state.size());
        state.forEach((name, value) -> {
            RecordLayout.writeText(out, name);
            RecordLayout.writeText(out, value);
        });
    }

    private static Map<String, String> state(WireCursor in) {
        Map<String, String> state = new TreeMap<>();
        for (int left = in.i32(); left > 0; left--) {
            state.put(in.text(), in.text());
        }
        return state;
    }

    private static LocalQueueSpec spec(WireCursor in) {
        return LocalQueueSpec.of(in.u8(), in.i64(), in.bytes().getBytes(), in.text());
    }

    private static ShardEvent received(long sender, WireCursor in) {
        long subscriptionId = in.i64();
        int count = in.count();
        List<Received.Part> parts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            parts.add(new Received.Part(in.i64(), in.i32(), in.i64(), in.i64()));
        }
        return new Received(sender, subscriptionId, parts);
    }

    private static ShardEvent settled(long sender, WireCursor in) {
        int acked = in.i32();
        return new ReceiptsSettled(sender, BitSet.valueOf(in.bytes().getBytes()), acked);
    }

    private static @Nullable ShardEvent failed(long sender, WireCursor in) {
        CommandType type = CommandType.find(in.u8());
        return type == null ? null : new Failed(sender, type, ErrorCode.ofWire(in.u8()), in.text());
    }

    private static Buffer start(Buffer out, int kind, ShardEvent event) {
        return out.appendByte((byte) kind).appendLong(event.sender());
    }

    private static void writeConfirmed(Buffer out, Confirmed e) {
        out.appendLong(e.firstSequence()).appendLong(e.lastSequence());
        if (e.firstOffset() != 0) {
            out.appendLong(e.firstOffset());
        }
    }

    private static void writeDelivered(Buffer out, Delivered e) {
        out.appendInt(e.epoch())
                .appendLong(e.previousTag())
                .appendLong(e.firstTag())
                .appendInt(e.count())
                .appendInt(e.deliveryCount());
        out.appendLong(e.queueId()).appendLong(e.timestampMs()).appendLong(e.settledFrames());
        DeadLetterWire.write(out, e.deadLetter());
        WireBytes.append(out.appendInt(e.messages().remaining()), e.messages());
        if (e.firstOffset() != 0 || e.failureCount() != 0) {
            out.appendLong(e.firstOffset());
        }
        if (e.failureCount() != 0) {
            out.appendInt(e.failureCount());
        }
    }

    private static void refusal(Buffer out, ErrorCode code, String message) {
        RecordLayout.writeText(out.appendByte((byte) code.wire()), message);
    }
}
