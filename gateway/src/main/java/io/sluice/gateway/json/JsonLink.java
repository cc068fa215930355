package io.sluice.gateway.json;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.frame.GroupPartitions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Sends the gateway's events and responses to one JSON client, as text messages of its WebSocket. */
final class JsonLink implements JsonClient {
    private static final int PING_BYTES = 2;

    /** The client's id of the request that is being served. */
    @Nullable
    Object serving;

    /** Whether the tenant's limits ask for errors over a rate. Its clients then do not repeat such a publish. */
    BooleanSupplier tenantRejects = () -> false;

    final JsonWarnings warnings = new JsonWarnings();

    private final Wire wire;
    private final LinkMeters meters;
    private final Outflow outflow;
    private final Int2ObjectOpenHashMap<String> queuesByConsumer = new Int2ObjectOpenHashMap<>();

    private boolean closed;
    private boolean resumable;
    /** The reason for closing the connection after a refusal; otherwise empty. */
    private String reason = "";

    JsonLink(Wire wire, LinkMeters meters) {
        this.wire = wire;
        this.meters = meters;
        this.outflow = wire.outflow();
    }

    /** Records that the client will resume its consumers on another connection if this one breaks. */
    void resumeLater() {
        resumable = true;
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public LinkTraits traits() {
        LinkTraits traits = resumable
                ? LinkTraits.of(meters.link(), Trait.ESCAPES_MESSAGES, Trait.RESUMABLE)
                : LinkTraits.of(meters.link(), Trait.ESCAPES_MESSAGES);
        return traits.withHeap(1_500, 0, 100);
    }

    @Override
    public void loggedIn(Welcome welcome) {
        write(JsonFrames.connected(welcome, resumable));
    }

    @Override
    public void loggedOut() {
        write(JsonFrames.op("closed", null));
    }

    @Override
    public void refused(Refusal refusal) {
        reason = refusal.code + ": " + refusal.reason;
        write(JsonFrames.refused("error", null, refusal.code, refusal.reason));
    }

    @Override
    public void sentAway(Dismissal away) {
        write(JsonFrames.refused("goaway", null, away.code(), away.message())
                .put("endpoints", new JsonArray(away.endpoints())));
    }

    @Override
    public void heartbeatDue() {
        if (!closed) {
            outflow.wroteResponse(PING_BYTES, wire.ping());
        }
    }

    @Override
    public void throttled(Throttling by) {
        write(JsonFrames.op("throttled", null)
                .put("limit", by.limit())
                .put("scope", by.scope())
                .put("waitMs", by.waitMs())
                .put("tokensLeft", by.tokensLeft())
                .put("perSecond", by.perSecond()));
    }

    @Override
    public void held(Hold hold) {
        write(JsonFrames.op("held", null).put("limit", hold.limit()).put("scope", hold.scope()));
    }

    @Override
    public void warn(IgnoredSetting setting) {
        warnings.reported(setting);
    }

    @Override
    public void durability(String group, Durability durability) {
        write(JsonFrames.op("durability", null).put("group", group).put("durability", durability.label()));
    }

    @Override
    public void partitions(String group, List<GroupPartitions.Divided> queues, int maxProducers) {
        write(JsonFrames.partitions(group, queues).put("maxProducers", maxProducers));
    }

    /** Records a new consumer, and returns the response to its request. */
    JsonObject subscribed(@Nullable Object id, String queue, Operations.SubscribeResult granted) {
        queuesByConsumer.put(granted.handle(), queue);
        JsonObject json = JsonFrames.op("subscribed", id)
                .put("consumer", granted.handle())
                .put("queue", queue);
        if (resumable) {
            json.put("consumerId", String.valueOf(granted.consumerId()));
        }
        QueueBounds bounds = granted.bounds();
        json.put("orderByKey", granted.ordersByKey());
        json.put("maxMessages", bounds.maxMessages()).put("maxBytes", bounds.maxBytes());
        return json.put("ttlMs", bounds.ttlMs());
    }

    @Override
    public void delivered(Run run) {
        JsonFrames.deliveries(run, queuesByConsumer.getOrDefault(run.handle(), ""), json -> answer(json, true));
    }

    @Override
    public void settled(int handle, long count) {
        write(JsonFrames.op("settled", null).put("consumer", handle).put("frames", count));
    }

    @Override
    public void ackOverdue(int handle, long tag) {
        write(JsonFrames.op("ackOverdue", null).put("consumer", handle).put("tag", tag));
    }

    @Override
    public void activeChanged(int handle, boolean active) {
        write(JsonFrames.op("activeChanged", null).put("consumer", handle).put("active", active));
    }

    @Override
    public void consumerClosed(int handle, Refusal why) {
        queuesByConsumer.remove(handle);
        write(JsonFrames.refused("unsubscribed", null, why.code, why.reason).put("consumer", handle));
    }

    @Override
    public void replied(long number, ByteBuffer message) {
        JsonObject json = JsonFrames.op("replied", null).put("number", number);
        JsonFrames.message(message, message.position(), json);
        answer(json, true);
    }

    /** Refuses only the malformed request, because each WebSocket message can be parsed independently. */
    @Override
    public boolean refuse(String problem) {
        write(JsonFrames.refused("error", serving, ErrorCode.BAD_FRAME, problem));
        return true;
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        write(JsonFrames.op("confirm", publish.id()));
    }

    @Override
    public void scheduled(BufferedPublish publish, boolean replaced) {
        write(JsonFrames.op("confirm", publish.id()).put("outcome", replaced ? "replaced" : "scheduled"));
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        JsonObject json = JsonFrames.refused("reject", publish.id(), refusal);
        boolean isFinal = refusal.code == ErrorCode.THROTTLED && tenantRejects.getAsBoolean();
        write(isFinal ? json.put("overRate", "reject") : json);
    }

    @Override
    public void opened(ProducerName producer, @Nullable Object id, long lastSequence) {
        write(JsonFrames.of(producer, JsonFrames.op("producerOpened", id)).put("lastSeq", lastSequence));
    }

    @Override
    public void refused(@Nullable Object id, Refusal refusal) {
        write(JsonFrames.refused("error", id, refusal));
    }

    @Override
    public void closed(ProducerName producer, Refusal why) {
        write(JsonFrames.of(producer, JsonFrames.refused("producerClosed", null, why.code, why.reason)));
    }

    void write(JsonObject json) {
        answer(json, false);
    }

    @Override
    public void answer(JsonObject json, boolean hasMessages) {
        if (!closed) {
            warnings.sending(json);
            String text = json.encode();
            meters.framesOut().add(1);
            meters.bytesOut().add(text.length());
            LongConsumer charge = hasMessages ? outflow::deliver : outflow::answer;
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
