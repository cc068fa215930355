package io.sluice.gateway.json;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Footprint;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.gateway.spi.HeldPublishers.Producer;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Wire;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.Subscribed;
import io.vertx.core.json.JsonObject;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Frames to one JSON client: each becomes text messages, or is for its publishers only. */
final class JsonLink implements ClientLink, HeldPublishers.Answers {
    private static final int PING_BYTES = 2;

    private final Wire wire;
    private final LinkMeters meters;
    private final Outflow outflow;
    private final JsonRequestIds ids;
    private final Int2ObjectOpenHashMap<String> queuesByConsumer = new Int2ObjectOpenHashMap<>();
    private @Nullable HeldPublishers publishers;
    private boolean closed;
    private boolean resumable;
    /** Why the connection ends, where the client is to blame. */
    private String reason = "";

    JsonLink(Wire wire, LinkMeters meters, JsonRequestIds ids) {
        this.wire = wire;
        this.meters = meters;
        this.outflow = wire.outflow();
        this.ids = ids;
    }

    void publishers(HeldPublishers own) {
        publishers = own;
    }

    /** The client will take its consumers over on another connection when this one breaks. */
    void resumeLater() {
        resumable = true;
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public Footprint footprint() {
        return new Footprint(1_500, 0, 100);
    }

    @Override
    public boolean escapesMessages() {
        return true;
    }

    @Override
    public String protocol() {
        return meters.link();
    }

    @Override
    public boolean resumable() {
        return resumable;
    }

    @Override
    public void send(Frame frame) {
        if (closed) {
            return;
        }
        HeldPublishers own = publishers;
        if (own != null && own.accept(frame)) {
            return;
        }
        switch (frame.type()) {
            case HEARTBEAT -> outflow.wroteAnswer(PING_BYTES, wire.ping());
            case CONNECTED -> write(JsonFrames.connected((Connected) frame, resumable));
            case SUBSCRIBED -> subscribed((Subscribed) frame);
            case CONSUMER_CLOSED -> consumerClosed((ConsumerClosed) frame);
            case DELIVER -> deliver((Deliver) frame);
            case RECEIVED -> received((Received) frame);
            case RECEIPTS_SETTLED -> receiptsSettled((ReceiptsSettled) frame);
            case REPLIES_OPENED -> write(JsonReplies.opened((RepliesOpened) frame, ids));
            case REPLIED -> write(JsonReplies.replied((Replied) frame), outflow::deliver);
            case ERROR -> failure((Failure) frame);
            default -> write(JsonFrames.toJson(frame));
        }
    }

    private void subscribed(Subscribed subscribed) {
        JsonRequestIds.Request request = ids.answered(subscribed.requestId());
        if (request != null) {
            queuesByConsumer.put(subscribed.handle(), request.queue());
            JsonObject json = JsonFrames.op("subscribed", request.id());
            json.put("consumer", subscribed.handle()).put("queue", request.queue());
            if (resumable) {
                json.put("consumerId", String.valueOf(subscribed.consumerId()));
            }
            QueueBounds bounds = subscribed.bounds();
            json.put("orderByKey", subscribed.ordersByKey());
            json.put("maxMessages", bounds.maxMessages()).put("maxBytes", bounds.maxBytes());
            write(json.put("ttlMs", bounds.ttlMs()));
        }
    }

    private void consumerClosed(ConsumerClosed closed) {
        queuesByConsumer.remove(closed.handle());
        write(JsonFrames.toJson(closed));
    }

    private void deliver(Deliver deliver) {
        String queue = queuesByConsumer.getOrDefault(deliver.handle(), "");
        JsonFrames.deliveries(deliver, queue, json -> write(json, outflow::deliver));
    }

    private void received(Received received) {
        JsonRequestIds.Request request = ids.answered(received.requestId());
        if (request != null) {
            // Nothing paces empty answers, so a client must not leave them unread.
            LongConsumer charge = received.items().isEmpty() ? outflow::answer : outflow::deliver;
            write(JsonFrames.received(request.id(), request.queue(), received), charge);
        }
    }

    private void receiptsSettled(ReceiptsSettled settled) {
        JsonRequestIds.Request request = ids.answered(settled.requestId());
        if (request != null) {
            write(JsonFrames.receiptsSettled(request.id(), settled));
        }
    }

    private void failure(Failure failure) {
        if (failure.requestId() == 0) {
            reason = failure.code() + ": " + failure.message();
        }
        JsonRequestIds.Request request = ids.answered(failure.requestId());
        write(JsonFrames.error(request == null ? null : request.id(), failure));
    }

    /** Each message stands for itself, so one that makes no sense is refused alone. */
    @Override
    public boolean refuse(String problem) {
        write(JsonFrames.refused("error", ids.serving(), ErrorCode.BAD_FRAME, problem));
        return true;
    }

    @Override
    public void confirmed(HeldPublish publish) {
        write(JsonFrames.op("confirm", publish.id()));
    }

    @Override
    public void rejected(HeldPublish publish, ErrorCode code, String message, int retryAfterMs) {
        write(JsonFrames.reject(publish.id(), code, message, retryAfterMs));
    }

    @Override
    public void opened(Producer producer, @Nullable Object id, long lastSequence) {
        write(JsonFrames.of(producer, JsonFrames.op("producerOpened", id)).put("lastSeq", lastSequence));
    }

    @Override
    public void refused(@Nullable Object id, Failure failure) {
        write(JsonFrames.error(id, failure));
    }

    @Override
    public void closed(Producer producer, ErrorCode code, String message) {
        write(JsonFrames.of(producer, JsonFrames.refused("producerClosed", null, code, message)));
    }

    void write(JsonObject json) {
        write(json, outflow::answer);
    }

    private void write(JsonObject json, LongConsumer charge) {
        if (!closed) {
            String text = json.encode();
            meters.framesOut().add(1);
            meters.bytesOut().add(text.length());
            charge.accept(ByteBufUtil.utf8Bytes(text));
            outflow.wrote(wire.write(text));
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            wire.close(reason);
        }
    }

    @Override
    public void abort() {
        closed = true;
        wire.abort();
    }
}
