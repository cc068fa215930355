package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.LastFailure;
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

    /** Returns the position that identifies the message in a redrive or discard, or -1 if it is delayed or unacked. */
    public long position() {
        return json.getLong("position", -1L);
    }

    /** Returns when the message was published, by the server's clock. */
    public Instant published() {
        return Instant.parse(json.getString("published"));
    }

    public int deliveryCount() {
        return json.getInteger("deliveries");
    }

    public int failureCount() {
        return json.getInteger("failures");
    }

    /** Returns the message key, or an empty string. */
    public String key() {
        return json.getString("key", "");
    }

    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        json.getJsonObject("headers", new JsonObject())
                .forEach(header -> headers.put(header.getKey(), (String) header.getValue()));
        return headers;
    }

    /**
     * Returns whether the body is truncated, because the server sent only its first 64 kB. Then {@link #body} throws,
     * and {@link #bodyStart} returns that part.
     */
    public boolean isCut() {
        return json.getBoolean("cut", false);
    }

    /**
     * Returns the whole body, as it was published.
     *
     * @throws IllegalStateException if the body {@linkplain #isCut is truncated}, so that a part is not mistaken for
     *     the whole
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

    /** Returns up to 64 kB of the body as it is stored. If the publisher compressed the body, it stays compressed. */
    public byte[] bodyStart() {
        String text = json.getString("body");
        return text == null
                ? Base64.getDecoder().decode(json.getString("bodyBase64", ""))
                : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the queue that this dead letter came from and the reason, or null if this is not a dead letter. */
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

    /** As {@link Delivery#lastFailure}. */
    public @Nullable LastFailure lastFailure() {
        JsonObject failure = json.getJsonObject("lastFailure");
        return failure == null
                ? null
                : new LastFailure(
                        failure.getString("reason"),
                        Instant.parse(failure.getString("time")).toEpochMilli(),
                        failure.getString("consumer"));
    }
}
