package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AppendLanes;
import io.sluice.gateway.spi.session.AppendLanes.Step;
import io.sluice.gateway.spi.session.AppendLanes.Target;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.frame.Ranges;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the sends of one producer together with their highest sequence id (ADR 0312). The id plus 1 is the last
 * sequence number of a named producer of the core. Delayed messages wait in the topic's home group, so a further
 * partition has a second named producer there.
 *
 * <p><em>Invariants:</em> a send is stored only after all earlier ones that this class was given, and only while its
 * connection has the name. <em>Confined to:</em> the connection's event loop.
 */
final class Deduplication {
    private static final int HASH_BYTES = 16;

    /** The topic's {@link Topics#deduplicationOf setting} for which the ids count. */
    final String setting;

    private final PulsarLink link;
    private final AppendLanes lanes;
    private final Target plainLane;
    private final Target delayedLane;
    private final Counter own;
    private final Counter home;
    private final boolean isGenerated;

    /** What the sends since the last change of lanes have waited for. */
    private Future<?> earlierLane = Future.succeededFuture();

    private Future<?> lastSend = Future.succeededFuture();
    private boolean wasDelayed;
    private long inheritedId = -1;
    private @Nullable Consumer<Refusal> whenLost;
    private @Nullable Refusal lost;

    /** One named producer. It publishes nothing itself. */
    private final class Counter implements ClientProducer.Listener {
        @Nullable
        ClientProducer open;

        int epoch;

        /** Includes the sends without an outcome. */
        long last;

        Future<?> open(String group) {
            var request = new ClientProducer.OpenRequest(
                    group, plainLane.producer(), /* rejectOverRate= */ true, /* internal= */ false);
            return link.gateway
                    .requests
                    .ask(core -> core.openProducer(request, this))
                    .map(producer -> {
                        open = producer;
                        epoch = producer.epoch();
                        last = producer.nextSequence() - 1;
                        return producer;
                    });
        }

        void close(boolean forget) {
            if (open != null) {
                open.close(forget);
                open = null;
            }
        }

        @Override
        public void closed(Refusal why) {
            open = null;
            lost = lost == null || why.code == ErrorCode.ALREADY_EXISTS ? why : lost;
            if (whenLost != null) {
                link.gateway.atEndOfTurn(() -> tellLoss(why));
            }
        }

        @Override
        public void creditRaised(long limit) {}

        @Override
        public void confirmed(Ranges sequences, long firstOffset) {}

        @Override
        public void rejected(long firstSequence, long lastSequence, Refusal refusal) {}
    }

    /** @param lastingId of the partition, so that a topic that is created again has no earlier ids */
    Deduplication(Producers owner, Topic topic, long lastingId, String setting, String producerName) {
        this.link = owner.link;
        this.lanes = owner.lanes;
        this.setting = setting;
        int partition = Math.max(0, topic.name().partition());
        byte[] hash = MappedNames.sha256(lastingId + "/" + partition + "/" + setting + "/" + producerName);
        String name = "pulsar." + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
        this.plainLane = new Target(topic.address(), name, /* defers= */ false);
        this.delayedLane = new Target(topic.name().address(), name, /* defers= */ true);
        this.isGenerated = ClientSettings.GENERATED.matcher(producerName).matches();
        this.home = new Counter();
        this.own = partition == 0 ? home : new Counter();
    }

    /** Identifies the producer's name in its partition. */
    String name() {
        return plainLane.producer();
    }

    /**
     * Takes the name over from any other connection, and reads its last id.
     *
     * @param isNew whether the client opens this producer for the first time, so that it has stored none of the ids
     */
    Future<?> open(boolean isNew) {
        Future<?> first = home.open(delayedLane.partition().group());
        Future<?> both = own.equals(home)
                ? first
                : first.compose(opened -> own.open(plainLane.partition().group()));
        return both.map(opened -> {
            inheritedId = isNew ? lastId() : -1;
            return opened;
        });
    }

    /** Returns the last id of the earlier producers of the name; −1 if there is none, or after a reconnect. */
    long inheritedId() {
        return inheritedId;
    }

    /**
     * Sets who is told if the core closes a named producer. The code {@code ALREADY_EXISTS} means that another
     * connection has taken the name over.
     *
     * @throws Refusal if that has happened already
     */
    void whenLost(Consumer<Refusal> listener) {
        if (lost != null) {
            throw lost;
        }
        whenLost = listener;
    }

    private void tellLoss(Refusal why) {
        if (whenLost != null) {
            whenLost.accept(lost == null ? why : lost);
        }
    }

    /** Returns whether another connection has taken the name over. */
    boolean isFenced() {
        return lost != null && lost.code == ErrorCode.ALREADY_EXISTS;
    }

    /** Returns the highest id that is stored or on its way; −1 if there is none. */
    long lastId() {
        return Math.max(own.last, home.last) - 1;
    }

    /** Completes with the first offset, or with 0 for delayed messages. */
    Future<Long> store(int count, ByteBuffer messages, boolean delayed, long highestId) {
        Counter counter = delayed ? home : own;
        Step step = new Step(counter.epoch, counter.last, Math.max(counter.last, highestId + 1));
        counter.last = step.next();
        earlierLane = delayed == wasDelayed ? earlierLane : lastSend;
        wasDelayed = delayed;
        Target lane = delayed ? delayedLane : plainLane;
        long waitingBytes = earlierLane.isComplete() ? 0 : messages.remaining();
        link.hold(waitingBytes);
        Future<Long> stored = earlierLane
                .andThen(ended -> link.hold(-waitingBytes))
                .compose(ready -> lanes.append(lane, count, messages, step, /* patient= */ true))
                .onFailure(cause -> {
                    if (cause instanceof Refusal refusal) {
                        lanes.refuseWaiting(lane, refusal);
                    }
                });
        lastSend = stored;
        return stored;
    }

    /** @param forGood whether the client has closed the producer. No client uses a generated name again after that */
    void close(boolean forGood) {
        boolean forget = forGood && isGenerated;
        whenLost = null;
        own.close(forget);
        home.close(forget);
        lastSend.onComplete(ended -> {
            lanes.closeIfIdle(plainLane);
            lanes.closeIfIdle(delayedLane);
        });
    }
}
