package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.SendReply;
import io.vertx.core.json.JsonObject;

/** Replies in the JSON protocol. <em>Confined to:</em> the connection's event loop. */
record JsonReplies(ClientConnection connection, JsonRequestIds ids) {
    void open(JsonFields fields) {
        connection.accept(new OpenReplies(ids.remember(fields.id(), "")));
    }

    void reply(JsonFields fields) {
        String address = fields.required("to");
        Message message =
                Message.of(fields.body()).withKey(fields.string("key", "")).withHeaders(fields.strings("headers"));
        fields.check(MessageWriter.problem(message));
        if (fields.problem() == null) {
            int id = ids.remember(fields.id(), "");
            connection.accept(new SendReply(id, address, MessageWriter.toBuffer(message)));
            // A refusal comes at once, and there is no other answer.
            ids.answered(id);
        }
    }

    static JsonObject opened(RepliesOpened opened, JsonRequestIds ids) {
        JsonRequestIds.Request request = ids.answered(opened.requestId());
        return JsonFrames.op("repliesOpened", request == null ? null : request.id())
                .put("address", opened.address());
    }

    static JsonObject replied(Replied replied) {
        JsonObject json = JsonFrames.op("replied", null).put("number", replied.number());
        JsonFrames.message(replied.messages(), replied.messages().position(), json);
        return json;
    }
}
