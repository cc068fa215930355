package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message as {@link ManagedQueue#peek} found it in its queue. Immutable. */
public final class PeekedMessage {
    private static final int MAX_BODY_BYTES = 64 << 20;

    private final JsonObject json;

    PeekedMessage(JsonObject json) {
        this.json = json;
    }

    /** Names it for a redrive or a discard; -1 for a message that is delayed or unacked. */
    public long position() {
        return json.getLong("position", -1L);
    }

    /** When it was published, by the server's clock. */
    public Instant published() {
        return Instant.parse(json.getString("published"));
    }

    public int deliveryCount() {
        return json.getInteger("deliveries");
    }

    public int failureCount() {
        return json.getInteger("failures");
    }

    /** Empty where it has none. */
    public String key() {
        return json.getString("key", "");
    }

    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        json.getJsonObject("headers", new JsonObject())
                .forEach(header -> headers.put(header.getKey(), (String) header.getValue()));
        return headers;
    }

    /** Whether the server sent only the first 64 kB of the body. */
    public boolean isCut() {
        return json.getBoolean("cut", false);
    }

    /**
     * The whole body, as it was published.
     *
     * @throws IllegalStateException where it {@link #isCut}: a part must not be taken for the message
     */
    public byte[] body() {
        if (isCut()) {
            throw new IllegalStateException(
                    "the body is too large for a peek: use bodyStart(), or receive the message");
        }
        return json.containsKey("compression")
                ? BodyCodec.decompress(bodyStart(), json.getInteger("uncompressedBytes"), MAX_BODY_BYTES)
                : bodyStart();
    }

    /** Up to 64 kB of the body as it is stored: compressed, if its publisher compressed it. */
    public byte[] bodyStart() {
        String text = json.getString("body");
        return text == null
                ? Base64.getDecoder().decode(json.getString("bodyBase64", ""))
                : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Where it came from and why; null unless it is a dead letter. */
    public @Nullable DeadLetter deadLetter() {
        JsonObject letter = json.getJsonObject("deadLetter");
        if (letter == null) {
            return null;
        }
        DeadLetterReason reason = Arrays.stream(DeadLetterReason.values())
                .filter(each -> each.label().equals(letter.getString("reason")))
                .findFirst()
                .orElse(DeadLetterReason.FAILED);
        return new DeadLetter(
                letter.getString("queue"),
                letter.getString("subscription", ""),
                reason,
                letter.getInteger("deliveries"),
                letter.getInteger("failures"),
                Instant.parse(letter.getString("time")).toEpochMilli());
    }
}
