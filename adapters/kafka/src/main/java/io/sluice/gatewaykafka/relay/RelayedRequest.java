package io.sluice.gatewaykafka.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request with all that its handler needs to know of the client. Its layout is part of the format.
 *
 * @param group the queue group of the client's login
 * @param body as the client sent it, and well-formed
 * @param connectionId from the {@link HoldReporter}; it is sent last, and only if there is one
 */
record RelayedRequest(
        Credential.Vouched login,
        String group,
        String clientId,
        String host,
        KafkaApi api,
        int version,
        byte[] body,
        long connectionId) {

    static RelayedRequest of(KafkaClient client, KafkaApi api, int version, ByteBuf body, long connectionId) {
        Principal who = client.principal();
        return new RelayedRequest(
                new Credential.Vouched(
                        who.tenantId(),
                        who.tenant(),
                        who.keyName(),
                        who.permissions().texts()),
                client.group(),
                client.clientId(),
                client.peer().remoteHost(),
                api,
                version,
                ByteBufUtil.getBytes(body),
                connectionId);
    }

    /** Gives the request to its handler on this node. */
    Future<KafkaResponse> serve(Map<KafkaApi, KafkaHandler> handlers, KafkaClient client) {
        RequestFields reader = new RequestFields(Unpooled.wrappedBuffer(body), api.layout, version);
        try {
            return Objects.requireNonNull(handlers.get(api)).handle(new KafkaRequest(client, version, reader));
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    /** Returns the number of entries in all arrays of the request. */
    int entryCount() {
        return RequestFields.check(Unpooled.wrappedBuffer(body), api.layout, version);
    }

    int firstPieceBytes() {
        return Math.min(body.length, RelayMessage.PIECE_BYTES);
    }

    /** With only the first piece of the body. */
    byte[] encode() {
        ByteBuf out = Unpooled.buffer(256 + firstPieceBytes());
        out.writeShort(api.key).writeShort(version).writeLong(login.tenantId());
        Stream.of(login.tenant(), login.keyName(), group, clientId, host).forEach(text -> write(out, text));
        out.writeInt(login.permissions().size());
        login.permissions().forEach(text -> write(out, text));
        out.writeInt(body.length).writeBytes(body, 0, firstPieceBytes());
        return ByteBufUtil.getBytes(connectionId == HoldReporter.NO_ID ? out : out.writeLong(connectionId));
    }

    /** The caller fills in the further pieces. Null for a request or a version that only a later release serves. */
    static @Nullable RelayedRequest decode(byte[] bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        KafkaApi api = KafkaApi.find(in.readShort());
        int version = in.readShort();
        if (api == null || !api.has(version)) {
            return null;
        }
        long tenantId = in.readLong();
        String tenant = text(in);
        String keyName = text(in);
        String group = text(in);
        String clientId = text(in);
        String host = text(in);
        List<String> permissions =
                Stream.generate(() -> text(in)).limit(in.readInt()).toList();
        Credential.Vouched login = new Credential.Vouched(tenantId, tenant, keyName, permissions);
        byte[] body = new byte[in.readInt()];
        in.readBytes(body, 0, Math.min(body.length, RelayMessage.PIECE_BYTES));
        long connectionId = in.isReadable() ? in.readLong() : HoldReporter.NO_ID;
        return new RelayedRequest(login, group, clientId, host, api, version, body, connectionId);
    }

    private static void write(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    private static String text(ByteBuf in) {
        return in.readCharSequence(in.readInt(), UTF_8).toString();
    }
}
