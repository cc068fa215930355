package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** SQS in its JSON protocol, without the retries of an SDK. */
public final class SqsHttpClient implements Client {
    /** The home group of all signing keys. */
    public static final String HOME = "amqp";

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String SIGNED = "host;x-amz-date;x-amz-target";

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
    public Reply call(String action, Target target, JsonObject fields) throws GeneralSecurityException {
        String url = door.nodes().node(door.node()).http() + "/000000000000/" + name(target);
        return call(action, fields.copy().put("QueueUrl", url));
    }

    public Reply call(String action, JsonObject fields) throws GeneralSecurityException {
        String time = STAMP.format(Instant.now());
        String scope = time.substring(0, 8) + "/local/sqs/aws4_request";
        String host = URI.create(door.nodes().node(door.node()).http()).getAuthority();
        String headers = "host:" + host + "\nx-amz-date:" + time + "\nx-amz-target:AmazonSQS." + action + "\n";
        String canonical = String.join("\n", "POST", "/", "", headers, SIGNED, sha256(fields.encode()));
        byte[] key = ("AWS4" + door.login().secret()).getBytes(UTF_8);
        for (String part : List.of(scope.split("/"))) {
            key = hmac(key, part);
        }
        byte[] signature = hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(canonical)));
        String authorization = "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                .formatted(
                        door.login().accessKeyId(),
                        scope,
                        SIGNED,
                        HexFormat.of().formatHex(signature));
        Map<String, String> head = Map.of(
                "Content-Type",
                "application/x-amz-json-1.0",
                "X-Amz-Date",
                time,
                "X-Amz-Target",
                "AmazonSQS." + action,
                "Authorization",
                authorization);
        return door.nodes().send(door.node(), "POST", "/", head, fields.encode().getBytes(UTF_8));
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    @Override
    public boolean publish(Target target, String key, String body) throws GeneralSecurityException {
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
    public @Nullable Delivery next(int waitMs) throws GeneralSecurityException {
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
