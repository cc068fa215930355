package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** SQS in its JSON protocol, without the retries of an SDK. */
public final class SqsHttpClient implements Client {
    /** The home group of all signing keys. */
    public static final String HOME = "amqp";

    private final Door door;
    private @Nullable Target source;
    private int leaseSeconds = LEASE_SECONDS;

    SqsHttpClient(Door door) {
        this.door = door;
    }

    public static String name(Target target) {
        return target.group().equals(HOME) ? target.queue() : target.group() + "--" + target.queue();
    }

    public static String arn(Target target) {
        return "arn:aws:sqs:local:000000000000:" + name(target);
    }

    /** An action on a queue that exists. */
    public Reply call(String action, Target target, JsonObject fields) {
        String url = door.nodes().node(door.node()).http() + "/000000000000/" + name(target);
        return call(action, fields.copy().put("QueueUrl", url));
    }

    public Reply call(String action, JsonObject fields) {
        URI endpoint = URI.create(door.nodes().node(door.node()).http());
        var credentials = new SqsCredentials(
                endpoint, "local", door.login().accessKeyId(), door.login().secret());
        byte[] body = fields.encode().getBytes(UTF_8);
        return door.nodes().send(door.node(), "POST", "/", credentials.jsonHeaders(action, body), body);
    }

    @Override
    public boolean publish(Target target, String key, String body) {
        return call("SendMessage", target, JsonObject.of("MessageBody", body, "MessageGroupId", key))
                .ok();
    }

    @Override
    public void setLeaseSeconds(int seconds) {
        leaseSeconds = seconds;
    }

    @Override
    public void subscribe(Target target, String subscription) {
        source = target;
    }

    @Override
    public @Nullable Delivery next(int waitMs) {
        Reply reply = call("ReceiveMessage", source, JsonObject.of("VisibilityTimeout", leaseSeconds));
        for (JsonObject got : Reply.rows(reply.json(), "Messages")) {
            JsonObject handle = JsonObject.of("ReceiptHandle", got.getString("ReceiptHandle"));
            return new Delivery(got.getString("Body"), "", how -> {
                if (how == Settlement.ACK) {
                    call("DeleteMessage", source, handle);
                } else {
                    call("ChangeMessageVisibility", source, handle.put("VisibilityTimeout", 0));
                }
            });
        }
        return null;
    }

    @Override
    public void close(boolean abruptly) {}
}
