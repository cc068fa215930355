package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Routing;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a producer's messages to queues of its group, under consecutive sequence numbers. The same command may ack
 * messages from pull receives, in any group that the tenant has in the shard.
 *
 * <p>Layout 1: {@code u32 epoch, u64 firstSequence, u32 message count, u16 section count}, then for each section
 * {@code u64 queueId, u32 count, u32 bytes, u16 flags}. With flag 2, {@code u16 count} follows, and for each ack {@code
 * u64 groupId, u64 queueId, u64 subscriptionId, u64 tag, u64 position}. The messages of all sections come last, in
 * order.
 *
 * <p>Layout 3 adds flag 4: {@link TransactionParts} precede the messages, and the command may have no section. It also
 * adds flag 8: each section ends with {@code u16 length, routing}.
 *
 * <p>Layout 4 adds {@link ShardCommand#FENCED}: each section ends with {@code u64 sessionState}. With
 * {@link ShardCommand#STAMPED}, the producer stamp follows the only section:
 * {@code u64 producerId, u32 epoch, u32 sequence, u8 leads}. Layout 5 adds {@link ShardCommand#UNCOMMITTED}. Layout 6
 * adds {@link ShardCommand#KEYED_DIGEST}: {@code u64 digest} follows the producer stamp. It also adds
 * {@link ShardCommand#LINKED}: a {@link LinkStep} follows the only section. Layout 7 adds
 * {@link ShardCommand#SEQUENCED}: a {@link SequenceStep} precedes the messages.
 *
 * @param atomic flag 1: the machine stores all messages or none. Otherwise it stores those that fit, and rejects the
 *     rest
 * @param acks flag 2 is set if there are any, and flag 1 must then be set too
 * @param messages the messages of all sections in wire format, each already validated
 * @param transaction flag 4, which requires flag 1: the whole command has a single sequence number
 * @param stamp the producer stamp of a Kafka batch, or null
 * @param keyedDigest the digest of a batch with a producer stamp in an encrypted entry; otherwise 0
 * @param link moves the cursor of a link if the messages are stored, or null
 * @param step raises the sequence number of a named producer if the messages are stored, or null
 */
public record PublishCommand(
        int epoch,
        long firstSequence,
        boolean atomic,
        List<Section> sections,
        List<Ack> acks,
        ByteBuffer messages,
        @Nullable TransactionParts transaction,
        @Nullable Stamp stamp,
        long keyedDigest,
        @Nullable LinkStep link,
        @Nullable SequenceStep step)
        implements Payload {

    private static final int ATOMIC = 1;
    private static final int ACKS = 2;
    private static final int TRANSACTION = 4;
    private static final int ROUTED = 8;
    /** The byte position of the message count in the payload. */
    private static final int COUNT_AT = 12;

    /**
     * Describes consecutive messages of the command that go to one queue or exchange.
     *
     * @param bytes the total size of the messages
     * @param flags the union of the messages' flags
     * @param routing if not null, an exchange routes the messages, and {@code queueId} is not used. Either all sections
     *     of a command have a routing, or none has
     * @param sessionState the sender number of a CLAIM, or 0. The messages are rejected once the origin has lost that
     *     session state. Not allowed in routed or atomic commands
     */
    public record Section(
            long queueId,
            int count,
            int bytes,
            int flags,
            @Nullable Routing routing,
            long sessionState) {
        public Section(long queueId, int count, int bytes, int flags, @Nullable Routing routing) {
            this(queueId, count, bytes, flags, routing, /* sessionState= */ 0);
        }

        public Section(long queueId, int count, int bytes, int flags) {
            this(queueId, count, bytes, flags, null);
        }

        /** Returns whether any of the messages has a deferral. That needs layout 6. */
        public boolean defers() {
            return (flags & MessageFormat.HAS_DEFERRAL) != 0;
        }
    }

    /** Acks one message of a pull receive; see {@link SettleReceiptsCommand.Settlement}. */
    public record Ack(long groupId, long queueId, long subscriptionId, long tag, long position) {}

    /** Creates a command without a keyed digest, as a gateway sends it. */
    public PublishCommand(
            int epoch,
            long firstSequence,
            boolean atomic,
            List<Section> sections,
            List<Ack> acks,
            ByteBuffer messages,
            @Nullable TransactionParts transaction,
            @Nullable Stamp stamp) {
        this(
                epoch,
                firstSequence,
                atomic,
                sections,
                acks,
                messages,
                transaction,
                stamp,
                /* keyedDigest= */ 0,
                /* link= */ null,
                /* step= */ null);
    }

    /** Creates a command without a producer stamp. */
    public PublishCommand(
            int epoch,
            long firstSequence,
            boolean atomic,
            List<Section> sections,
            List<Ack> acks,
            ByteBuffer messages,
            @Nullable TransactionParts transaction) {
        this(epoch, firstSequence, atomic, sections, acks, messages, transaction, null);
    }

    /** Creates a command that acks nothing. */
    public PublishCommand(int epoch, long firstSequence, boolean atomic, List<Section> sections, ByteBuffer messages) {
        this(epoch, firstSequence, atomic, sections, List.of(), messages);
    }

    /** Creates a command that is not a transaction, so that each message has its own sequence number. */
    public PublishCommand(
            int epoch,
            long firstSequence,
            boolean atomic,
            List<Section> sections,
            List<Ack> acks,
            ByteBuffer messages) {
        this(epoch, firstSequence, atomic, sections, acks, messages, null);
    }

    /** Returns whether a command with these flags has {@link TransactionParts}. */
    public static boolean isTransaction(int flags) {
        return (flags & TRANSACTION) != 0;
    }

    /** Returns whether a command with these flags acks messages. */
    public static boolean acks(int flags) {
        return (flags & ACKS) != 0;
    }

    /** Returns the number of messages in all sections. */
    public int count() {
        int count = 0;
        for (Section section : sections) {
            count += section.count();
        }
        return count;
    }

    /** Returns whether {@link #messages} has exactly as many bytes as the sections state. */
    public boolean hasAllBytes() {
        long bytes = 0;
        for (Section section : sections) {
            bytes += section.bytes();
        }
        return bytes == messages.remaining();
    }

    public boolean isRouted() {
        return !sections.isEmpty() && sections.get(0).routing() != null;
    }

    /** Returns whether any message has this flag of {@link MessageFormat}. */
    public boolean hasFlag(int flag) {
        for (Section section : sections) {
            if ((section.flags() & flag) != 0) {
                return true;
            }
        }
        return false;
    }

    private boolean isFenced() {
        for (Section section : sections) {
            if (section.sessionState() != 0) {
                return true;
            }
        }
        return false;
    }

    public long lastSequence() {
        return transaction == null ? firstSequence + count() - 1 : firstSequence;
    }

    @Override
    public int layout() {
        if (hasFlag(MessageFormat.HAS_SCHEDULE)) {
            return FormatFeature.SCHEDULES.since();
        }
        if (step != null) {
            return FormatFeature.SEQUENCE_STEPS.since();
        }
        if (link != null) {
            return FormatFeature.SHARING.since();
        }
        if (hasFlag(MessageFormat.HAS_DEFERRAL)) {
            return FormatFeature.DEFERRED_MESSAGES.since();
        }
        if (keyedDigest != 0) {
            return FormatFeature.KEYED_DIGESTS.since();
        }
        if (stamp != null) {
            return (stamp.transactional() ? FormatFeature.KAFKA_TRANSACTIONS : FormatFeature.KAFKA).since();
        }
        if (isFenced()) {
            return FormatFeature.TAKEOVER_BARRIER.since();
        }
        return transaction == null && !isRouted() ? 1 : 3;
    }

    @Override
    public CommandType type() {
        return CommandType.PUBLISH;
    }

    @Override
    public int flags() {
        return (atomic ? ATOMIC : 0)
                | (acks.isEmpty() ? 0 : ACKS)
                | (transaction == null ? 0 : TRANSACTION)
                | (isFenced() ? ShardCommand.FENCED : 0)
                | (stamp == null ? 0 : ShardCommand.STAMPED)
                | (stamp != null && stamp.transactional() ? ShardCommand.UNCOMMITTED : 0)
                | (keyedDigest == 0 ? 0 : ShardCommand.KEYED_DIGEST)
                | (link == null ? 0 : ShardCommand.LINKED)
                | (step == null ? 0 : ShardCommand.SEQUENCED)
                | (isRouted() ? ROUTED : 0);
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(epoch).i64(firstSequence).i32(count()).u16(sections.size());
        boolean fenced = isFenced();
        for (Section section : sections) {
            out.i64(section.queueId()).i32(section.count()).i32(section.bytes()).u16(section.flags());
            if (section.routing() != null) {
                byte[] routing = section.routing().toBytes();
                out.u16(routing.length).bytes(routing);
            }
            if (fenced) {
                out.i64(section.sessionState());
            }
        }
        if (!acks.isEmpty()) {
            out.u16(acks.size());
            acks.forEach(ack -> out.i64(ack.groupId())
                    .i64(ack.queueId())
                    .i64(ack.subscriptionId())
                    .i64(ack.tag())
                    .i64(ack.position()));
        }
        if (transaction != null) {
            transaction.write(out);
        }
        if (stamp != null) {
            out.i64(stamp.producerId()).i32(stamp.epoch()).i32(stamp.sequence()).u8(stamp.leads() ? 1 : 0);
        }
        if (keyedDigest != 0) {
            out.i64(keyedDigest);
        }
        if (link != null) {
            link.write(out);
        }
        if (step != null) {
            step.write(out);
        }
    }

    /**
     * Encodes this command with the given digest.
     *
     * @param original the encoded command from which this record was read; the result keeps its flags
     */
    public ShardCommand withKeyedDigest(ShardCommand original, long digest) {
        ByteBuffer all = original.tail().hasRemaining() ? original.tail() : messages;
        ShardCommand made = new PublishCommand(
                        epoch, firstSequence, atomic, sections, acks, all, transaction, stamp, digest, link, step)
                .from(original.tenantId(), original.groupId(), original.origin(), original.sender());
        return new ShardCommand(
                made.type(),
                Math.max(made.layout(), original.layout()),
                made.flags() | original.flags(),
                made.tenantId(),
                made.groupId(),
                made.origin(),
                made.sender(),
                made.head(),
                made.tail());
    }

    @Override
    public ByteBuffer rest() {
        return messages;
    }

    /** Returns the number of messages in a PUBLISH that is not in an entry, without decoding the whole payload. */
    public static int countOf(ShardCommand publish) {
        return publish.head().getInt(publish.head().position() + COUNT_AT);
    }

    public static PublishCommand read(PayloadReader in) {
        int epoch = in.i32();
        long firstSequence = in.i64();
        int count = in.i32();
        int sectionCount = in.u16();
        boolean routed = (in.flags() & ROUTED) != 0;
        if (routed && (in.flags() & (ATOMIC | TRANSACTION)) == ATOMIC) {
            throw in.malformed("it names exchanges, and is atomic without being a transaction");
        }
        boolean fenced = (in.flags() & ShardCommand.FENCED) != 0;
        if (fenced && (in.flags() & (ATOMIC | TRANSACTION | ROUTED)) != 0) {
            throw in.malformed("it names presences, and is atomic or names exchanges");
        }
        List<Section> sections = new ArrayList<>(Math.min(sectionCount, 16));
        long sum = 0;
        for (int i = 0; i < sectionCount; i++) {
            Section section = new Section(
                    in.i64(),
                    in.i32(),
                    in.i32(),
                    in.u16(),
                    routed ? in.value(Routing::ofBytes) : null,
                    fenced ? in.i64() : 0);
            if (section.count() <= 0 || section.bytes() <= 0) {
                throw in.malformed("a section of " + section.count() + " messages, " + section.bytes() + " bytes");
            }
            sum += section.count();
            sections.add(section);
        }
        if (sum != count) {
            throw in.malformed(count + " messages, but " + sum + " in its sections");
        }
        List<Ack> acks = acks(in.flags()) ? readAcks(in) : List.of();
        TransactionParts transaction = isTransaction(in.flags()) ? TransactionParts.read(in, sectionCount) : null;
        Stamp stamp = (in.flags() & ShardCommand.STAMPED) == 0 ? null : readStamp(in, sectionCount);
        long digest = (in.flags() & ShardCommand.KEYED_DIGEST) == 0 ? 0 : in.i64();
        LinkStep link = (in.flags() & ShardCommand.LINKED) == 0 ? null : readLink(in, sectionCount);
        SequenceStep step = (in.flags() & ShardCommand.SEQUENCED) == 0 ? null : readStep(in, sectionCount);
        boolean atomic = (in.flags() & ATOMIC) != 0;
        return new PublishCommand(
                epoch, firstSequence, atomic, sections, acks, in.rest(), transaction, stamp, digest, link, step);
    }

    private static SequenceStep readStep(PayloadReader in, int sectionCount) {
        if (sectionCount != 1
                || (in.flags() & (ATOMIC | ACKS | TRANSACTION | ROUTED | ShardCommand.LINKED)) != ATOMIC) {
            throw in.malformed("it raises a sequence number, and is not one atomic batch for one queue");
        }
        return SequenceStep.read(in);
    }

    private static LinkStep readLink(PayloadReader in, int sectionCount) {
        if (sectionCount != 1
                || (in.flags() & (ATOMIC | ACKS | TRANSACTION | ROUTED | ShardCommand.STAMPED)) != ATOMIC) {
            throw in.malformed("it moves the cursor of a link, and is not one atomic batch for one queue");
        }
        return LinkStep.read(in);
    }

    private static Stamp readStamp(PayloadReader in, int sectionCount) {
        Stamp stamp =
                new Stamp(in.i64(), in.i32(), in.i32(), in.u8() != 0, (in.flags() & ShardCommand.UNCOMMITTED) != 0);
        if (sectionCount != 1 || (in.flags() & (ATOMIC | ACKS | TRANSACTION | ROUTED)) != ATOMIC) {
            throw in.malformed("it has a stamp, and is not one atomic batch for one queue");
        }
        if (stamp.epoch() < 0 || stamp.sequence() < 0) {
            throw in.malformed("a negative epoch or sequence in " + stamp);
        }
        return stamp;
    }

    private static List<Ack> readAcks(PayloadReader in) {
        int count = in.u16();
        List<Ack> acks = new ArrayList<>(Math.min(count, 16));
        for (int i = 0; i < count; i++) {
            acks.add(new Ack(in.i64(), in.i64(), in.i64(), in.i64(), in.i64()));
        }
        if (acks.isEmpty() || (in.flags() & ATOMIC) == 0) {
            throw in.malformed("it acks " + count + " messages, and is " + (count == 0 ? "" : "not ") + "atomic");
        }
        return acks;
    }
}
