package io.sluice.benchmark.drivers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The address of an SQS server and a signing key. Signs requests with AWS Signature Version 4, without an SDK.
 *
 * @param endpoint the server's URL, without a path
 * @param region the region in the scope of each signature
 */
public record SqsCredentials(URI endpoint, String region, String accessKeyId, String secret) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    public SqsCredentials(URI endpoint, String accessKeyId, String secret) {
        this(endpoint, "eu-west-1", accessKeyId, secret);
    }

    /** Returns the current time in the format of the header {@code X-Amz-Date}. */
    public static String now() {
        return TIME.format(Instant.now());
    }

    /** Returns the headers of a signed request in the JSON protocol, except {@code Host} and the body's length. */
    public Map<String, String> jsonHeaders(String action, byte[] body) {
        String time = now();
        String target = "AmazonSQS." + action;
        return Map.of(
                "Content-Type",
                "application/x-amz-json-1.0",
                "X-Amz-Date",
                time,
                "X-Amz-Target",
                target,
                "Authorization",
                authorization(time, Map.of("x-amz-target", target), body));
    }

    /**
     * Returns the header {@code Authorization} for a POST to the root path.
     *
     * @param more the headers to sign in addition to the host and the date, with their names in lower case
     */
    public String authorization(String time, Map<String, String> more, byte[] body) {
        Map<String, String> headers = new TreeMap<>(more);
        headers.put("host", endpoint.getAuthority());
        headers.put("x-amz-date", time);
        String signed = String.join(";", headers.keySet());
        StringBuilder lines = new StringBuilder();
        headers.forEach((name, value) -> lines.append(name + ":" + value + "\n"));
        String scope = time.substring(0, 8) + "/" + region + "/sqs/aws4_request";
        String request = "POST\n/\n\n" + lines + "\n" + signed + "\n" + hash(body);
        String text = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + hash(request.getBytes(UTF_8));
        byte[] key = ("AWS4" + secret).getBytes(UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        return "AWS4-HMAC-SHA256 Credential=" + accessKeyId + "/" + scope + ", SignedHeaders=" + signed + ", Signature="
                + HexFormat.of().formatHex(hmac(key, text));
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
