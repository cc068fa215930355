package io.sluice.gatewaypulsar;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AppendLanes.Target;
import io.sluice.gateway.spi.session.Decompressor.Codec;
import io.sluice.gateway.spi.session.MessageAliases;
import io.sluice.gateway.spi.session.ScratchBytes;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.SentBatch;
import io.sluice.gatewaypulsar.wire.SequenceIds;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.TextHeap;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores the sends of one producer, and responds to them in order. A send waits up to 10 minutes for a rate.
 *
 * <p><em>Invariants:</em> after a send has failed that the client will repeat, no later one is appended. So a repeat
 * can double messages, but cannot reorder them. <em>Confined to:</em> the connection's event loop.
 */
final class Producer {
    /** A producer without the characters of its names. Its lane has a charge of its own. */
    private static final int HEAP_BYTES = 400;

    private static final int SEND_BYTES = 200;

    /** What a delayed message takes beside its bytes, until it is stored. */
    private static final int DELAYED_BYTES = 600;

    /** What a {@link Deduplication} takes beside its named producers and its lanes. */
    private static final int DEDUPLICATION_BYTES = 700;

    /** Takes the place of an offset in the outcome of a send that has duplicates. */
    private static final long DUPLICATE = Long.MIN_VALUE;

    private static final int SEQUENCE = 2;
    private static final int HIGHEST_SEQUENCE = 6;

    private final Producers owner;
    private final PulsarLink link;
    private final long id;
    private final Topic topic;
    private final QueueAddress whole;

    /** Null if the topic had no deduplication when the producer was opened. */
    private final @Nullable Deduplication deduplication;

    private final ArrayDeque<Send> sends = new ArrayDeque<>(2);
    private final MessageAliases aliases = new MessageAliases();

    /** Completes when no send is left. Null while the producer takes sends. */
    private @Nullable Promise<Void> stopped;

    /** The first failure that closes the producer. */
    private @Nullable Throwable failure;

    private boolean ended;

    /** @param offset completes with that of the first message, or see {@link MessageId#offsetOfAlias} */
    private record Send(long sequence, long highestSequence, Future<Long> offset) {}

    Producer(Producers owner, long id, Topic topic, @Nullable Deduplication deduplication) {
        this.deduplication = deduplication;
        this.owner = owner;
        this.link = owner.link;
        this.id = id;
        this.topic = topic;
        this.whole = topic.name().address();
    }

    /** The topic's name is kept as the client has written it, and as the stream's address. */
    long heapBytes() {
        return HEAP_BYTES
                + (deduplication == null ? 0 : DEDUPLICATION_BYTES)
                + 2
                        * TextHeap.sum(
                                List.of(topic.name().namespace(), topic.name().local()));
    }

    /** Throws {@link Malformed}. */
    void send(Command command, ByteBuf content) {
        if (stopped != null) {
            return;
        }
        SentBatch batch = SentBatch.read(content);
        long sequence = command.fields().number(SEQUENCE);
        long highestSequence = command.fields().number(HIGHEST_SEQUENCE);
        SequenceIds ids =
                new SequenceIds(sequence, highestSequence, deduplication == null ? -1 : deduplication.inheritedId());
        Future<Long> offset = Future.succeededFuture()
                .compose(begun -> plain(batch))
                .map(plain -> storedForm(Objects.requireNonNull(batch), plain, ids))
                .onFailure(this::countRejected)
                .compose(stored -> store(stored, ids));
        link.hold(SEND_BYTES);
        sends.add(new Send(sequence, highestSequence, offset));
        offset.onComplete(this::decided);
    }

    private Future<ByteBuffer> plain(@Nullable SentBatch batch) {
        if (batch == null) {
            throw Refusal.of(ErrorCode.UNAVAILABLE, "the checksum of a batch is wrong");
        } else if (!owner.topics.stillExists(topic)) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "the topic was deleted");
        } else if (!owner.topics.deduplicationOf(whole).equals(deduplication == null ? "" : deduplication.setting)) {
            throw Refusal.of(ErrorCode.UNAVAILABLE, "the topic's deduplication has changed");
        }
        batch.requireSupported();
        FieldSettings.MESSAGE.check(link, batch.metadata(), topic.name());
        Codec codec = batch.codec();
        if (codec == null || batch.plainBytes() == 0 && !batch.payload().hasRemaining()) {
            return Future.succeededFuture(batch.payload());
        } else if (batch.plainBytes() > link.gateway.maxPublishBytes()) {
            throw batchTooLarge(link.gateway.maxPublishBytes());
        }
        return link.loop
                .bodies
                .plainOfSize(
                        link,
                        codec,
                        batch.compressedPayload(),
                        (int) batch.plainBytes(),
                        batch.metadata().sizeBytes())
                .map(ByteBuffer::wrap)
                .recover(cause -> Future.failedFuture(PulsarLoop.explain(cause)));
    }

    static Declined batchTooLarge(int maxBytes) {
        return Declined.notAllowed("a send exceeds " + maxBytes + " bytes without compression, counting the metadata of"
                + " each message: send smaller batches, or raise gateway.maxFrameBytes (and messageBytes for one"
                + " large message)");
    }

    private void countRejected(Throwable cause) {
        if (!(cause instanceof Refusal)) {
            link.core.countRejected(ErrorCode.BAD_FRAME, 1);
        }
    }

    /** @param messages in wire form, with their deferrals if they are delayed */
    private record Stored(int count, ByteBuffer messages, boolean delayed, long alias) {}

    private Stored storedForm(SentBatch batch, ByteBuffer plain, SequenceIds ids) {
        boolean delayed = batch.deliverAtMs() > link.loop.node.nowMs().getAsLong();
        long alias = delayed ? aliases.next(batch.deliverAtMs(), link.loop.node.directory()) : 0;
        ScratchBytes<Declined> out = link.loop.converted;
        int[] count = {0};
        int maxBytes = link.core.maxMessageBytes();
        out.begin(link.gateway.maxPublishBytes());
        try {
            batch.forEach(plain, message -> {
                if (delayed) {
                    ByteBuffer alone = message.writeTo(ByteBuffer.allocate(message.sizeBytes()));
                    ByteBuffer deferred =
                            deferral(batch.deliverAtMs()).attachTo(aliases.attach(alone.flip(), alias, count[0]));
                    reserve(out, deferred.remaining(), maxBytes).put(deferred);
                    out.checkRoom((long) count[0] * DELAYED_BYTES);
                } else {
                    message.writeTo(reserve(out, message.sizeBytes(), maxBytes));
                }
                ids.add(message.ownSequence(), message.key());
                count[0]++;
            });
            return new Stored(count[0], out.copy(), delayed, alias);
        } finally {
            link.worked(Math.max(0, out.reservedBytes() - plain.remaining()));
            out.end();
        }
    }

    private static ByteBuffer reserve(ScratchBytes<Declined> out, int messageBytes, int maxBytes) {
        if (messageBytes > maxBytes) {
            throw Declined.notAllowed(
                    "a message exceeds " + maxBytes + " bytes with its metadata and without compression:"
                            + " send less, or raise the tenant's messageBytes");
        }
        out.checkRoom(messageBytes);
        return out.reserve(messageBytes);
    }

    private Deferral deferral(long dueMs) {
        Deferral deferral = Deferral.atTime(UUID.randomUUID().toString(), dueMs);
        if (dueMs - link.loop.node.nowMs().getAsLong() > MessageValidator.MAX_DURATION_MS) {
            throw Declined.notAllowed("the message is due in more than ten years: give it an earlier time");
        }
        return deferral.inPartition(Math.max(0, topic.name().partition()));
    }

    private Future<Long> store(Stored batch, SequenceIds ids) {
        if (failure != null || ended) {
            // The batch has waited for memory meanwhile.
            return Future.failedFuture(Refusal.of(ErrorCode.UNAVAILABLE, "an earlier send has failed"));
        } else if (deduplication != null) {
            return storeOnce(deduplication, batch, ids);
        } else if (!batch.delayed) {
            return owner.lanes
                    .append(topic.address(), batch.count, batch.messages, true)
                    .onFailure(cause -> {
                        if (cause instanceof Refusal refusal) {
                            owner.lanes.refuseWaiting(Target.of(topic.address()), refusal);
                        }
                    });
        }
        List<Future<Void>> stored = new ArrayList<>();
        for (int at = 0; at < batch.messages.limit(); at += MessageFormat.sizeBytes(batch.messages, at)) {
            ByteBuffer message = batch.messages.slice(at, MessageFormat.sizeBytes(batch.messages, at));
            stored.add(owner.delayed.publish(whole, message, true));
        }
        return Future.all(stored).map(MessageId.offsetOfAlias(batch.alias));
    }

    /** The receipt of a duplicate follows those of all earlier sends, and so that of its original. */
    private Future<Long> storeOnce(Deduplication known, Stored batch, SequenceIds ids) {
        int duplicateCount = ids.duplicateCount(known.lastId());
        if (duplicateCount == 0) {
            return known.store(batch.count, batch.messages, batch.delayed, ids.highestId())
                    .map(offset -> batch.delayed ? MessageId.offsetOfAlias(batch.alias) : offset);
        }
        link.report("messages for " + whole + " were dropped as duplicates. If they are none, give each message of a"
                + " producer a higher sequence id than the one before");
        int at = 0;
        for (int left = duplicateCount; left > 0; left--) {
            at += MessageFormat.sizeBytes(batch.messages, at);
        }
        ByteBuffer rest = batch.messages.slice(at, batch.messages.limit() - at);
        return rest.hasRemaining()
                ? known.store(batch.count - duplicateCount, rest, batch.delayed, ids.highestId())
                        .map(DUPLICATE)
                : Future.succeededFuture(DUPLICATE);
    }

    private void decided(AsyncResult<Long> outcome) {
        if (outcome.failed() && failure == null && !failsAlone(outcome.cause())) {
            failure = outcome.cause();
            stopped = stopped == null ? Promise.promise() : stopped;
        }
        while (!sends.isEmpty() && sends.element().offset.isComplete()) {
            link.hold(-SEND_BYTES);
            respond(sends.remove());
        }
        if (stopped != null && sends.isEmpty()) {
            stopped.tryComplete();
        }
    }

    private boolean failsAlone(Throwable cause) {
        return link.library == ClientLibrary.JAVA && (cause instanceof Declined || cause instanceof Malformed);
    }

    private void respond(Send send) {
        if (send.offset.succeeded()) {
            long offset = send.offset.result();
            MessageId first = offset == DUPLICATE ? MessageId.NONE : MessageId.of(topic.ledger(), offset);
            link.send(Reply.receipt(id, send.sequence, send.highestSequence, first));
        } else if (failsAlone(send.offset.cause())) {
            long sequence = Math.max(send.sequence, send.highestSequence);
            link.send(Reply.sendRefused(id, sequence, PulsarLoop.explain(send.offset.cause())));
        } else {
            Throwable cause = Objects.requireNonNullElse(failure, send.offset.cause());
            Declined why = PulsarLoop.explain(cause);
            boolean passes = why.error == ServerError.SERVICE_NOT_READY || Refusal.is(cause, ErrorCode.THROTTLED);
            if (!passes) {
                // Java replaces the text of this refusal.
                link.report("the sends of a producer were refused: " + why.reason);
            }
            owner.dismiss(id, passes ? null : new Declined(ServerError.PRODUCER_BLOCKED, why.reason));
        }
    }

    /** Takes no more sends. Completes when those that were taken have their outcomes. */
    Future<Void> stop() {
        stopped = stopped == null ? Promise.promise() : stopped;
        if (sends.isEmpty()) {
            stopped.tryComplete();
        }
        return stopped.future();
    }

    /** Returns whether both use one name in a partition with deduplication. */
    boolean sharesName(Deduplication other) {
        return deduplication != null && deduplication.name().equals(other.name());
    }

    boolean isFenced() {
        return deduplication != null && deduplication.isFenced();
    }

    /**
     * Responds to no more sends.
     *
     * @param forGood whether its client has closed it
     */
    void end(boolean forGood) {
        ended = true;
        link.hold((long) -SEND_BYTES * sends.size());
        sends.clear();
        stop();
        owner.lanes.closeIfIdle(Target.of(topic.address()));
        if (deduplication != null) {
            deduplication.close(forGood);
        }
    }
}
