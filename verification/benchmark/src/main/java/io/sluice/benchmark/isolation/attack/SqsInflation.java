package io.sluice.benchmark.isolation.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Receives ten messages at a time as XML. Each is stored in 4 kB, inflates to 1 MB, and is escaped to 5 MB. */
final class SqsInflation implements Inflation.Client {
    private static final Pattern QUEUE_URL = Pattern.compile("<QueueUrl>(.*?)</QueueUrl>");

    private final Target target;
    private final SqsCredentials access;
    private final String receive;

    SqsInflation(Target target) throws IOException {
        this.target = target;
        JsonObject key = new JsonObject()
                .put("name", "sqs-" + Long.toHexString(System.nanoTime()))
                .put("permissions", JsonArray.of("consume:*/*"))
                .put("signing", JsonObject.of("group", Order.GROUP));
        JsonObject made = new Operator(target.order())
                .ask("POST", "/v1/tenants/" + target.self().name() + "/keys", key.encode());
        this.access = new SqsCredentials(
                URI.create(target.order().http().get(0)),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
        this.receive = "Action=ReceiveMessage&MaxNumberOfMessages=10&VisibilityTimeout=1&WaitTimeSeconds=5&QueueUrl="
                + URLEncoder.encode(queueUrl(), UTF_8);
    }

    static void prepare(Target target) throws IOException, InterruptedException {
        Flood.fill(target, Load.repeated('&', 1_000_000, true), 1_000, 10);
    }

    private String queueUrl() throws IOException {
        try (RawLink link = send("Action=GetQueueUrl&QueueName=" + target.queue())) {
            link.flush();
            link.awaitAnswer();
            String answer = UTF_8.decode(target.scratch().flip()).toString();
            Matcher url = QUEUE_URL.matcher(answer);
            if (!url.find()) {
                throw new IOException("the response to GetQueueUrl was " + answer);
            }
            return url.group(1);
        }
    }

    @Override
    public RawLink open() throws IOException {
        return send(receive);
    }

    private RawLink send(String form) throws IOException {
        String time = SqsCredentials.now();
        String request = "POST / HTTP/1.1\r\nHost: " + access.endpoint().getAuthority() + "\r\nX-Amz-Date: " + time
                + "\r\nAuthorization: " + access.authorization(time, Map.of(), form.getBytes(UTF_8))
                + "\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length()
                + "\r\n\r\n" + form;
        return Inflation.converse(
                RawLink.open(target.http(), Target.ownAddress(), target.scratch()), WebSockets.ascii(request));
    }
}
