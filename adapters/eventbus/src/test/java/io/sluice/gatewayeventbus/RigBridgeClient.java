package io.sluice.gatewayeventbus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A client of the TCP bridge on an {@link AdapterRig}. Its frames are written with ' for ". */
final class RigBridgeClient {
    final AdapterRig.Socket socket;

    /** Not logged in. */
    RigBridgeClient(AdapterRig rig) {
        socket = rig.connect(new EventBusProtocol(rig.tenants));
    }

    static RigBridgeClient of(AdapterRig rig) {
        return of(rig, "acme", AdapterRig.KEY);
    }

    static RigBridgeClient of(AdapterRig rig, String tenant, String key) {
        RigBridgeClient client = new RigBridgeClient(rig);
        client.write("{'type':'ping','headers':{'authorization':'" + basic(tenant, key) + "'}}");
        assertThat(client.one().getString("type")).isEqualTo("pong");
        return client;
    }

    static String basic(String tenant, String key) {
        return "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(UTF_8));
    }

    static ByteBuf encode(String... frames) {
        ByteBuf out = Unpooled.buffer();
        for (String frame : frames) {
            byte[] bytes = frame.replace('\'', '"').getBytes(UTF_8);
            out.writeInt(bytes.length).writeBytes(bytes);
        }
        return out;
    }

    /** @param fields further ones, as JSON text */
    static String frame(String type, String address, String... fields) {
        return "{'type':'" + type + "','address':'" + address + "'" + (fields.length == 0 ? "" : ",")
                + String.join(",", fields) + "}";
    }

    RigBridgeClient write(String... frames) {
        socket.send(encode(frames));
        return this;
    }

    RigBridgeClient send(String address, String... fields) {
        return write(frame("send", address, fields));
    }

    RigBridgeClient register(String address, String... fields) {
        return write(frame("register", address, fields));
    }

    RigBridgeClient reply(JsonObject to, String... fields) {
        return send(to.getString("replyAddress"), fields);
    }

    List<String> texts() {
        List<String> texts = new ArrayList<>();
        while (socket.in.isReadable()) {
            texts.add(socket.in.readCharSequence(socket.in.readInt(), UTF_8).toString());
        }
        return texts;
    }

    /** All frames since the last call. */
    List<JsonObject> all() {
        return texts().stream().map(JsonObject::new).toList();
    }

    List<Object> bodies() {
        return all().stream().map(each -> each.getValue("body")).toList();
    }

    JsonObject one() {
        List<JsonObject> all = all();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    /** The text of the only frame, which is an error. */
    String error() {
        JsonObject frame = one();
        assertThat(frame.getString("type")).isEqualTo("err");
        return frame.getString("message");
    }
}
