package io.sluice.gatewaysqs.signature;

import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.vertx.core.MultiMap;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The head of a request that was signed with AWS Signature Version 4. Whether the signature is right can be told once
 * the body is known.
 *
 * @param accessKeyId public part of the key
 * @param scope {@code yyyymmdd/region/sqs/aws4_request}
 * @param time when it was signed, as in the request
 * @param canonical the canonical request without the hash of the payload
 */
public record SignedHead(String accessKeyId, String scope, String time, byte[] signature, String canonical) {
    static final String URL_SIGNATURE = "X-Amz-Signature";

    private static final List<String> FIELDS = List.of("Credential", "SignedHeaders", "Signature");
    private static final String DATE = "X-Amz-Date";
    private static final String TOKEN = "X-Amz-Security-Token";
    private static final Duration MAX_URL_LIFE = Duration.ofDays(7);
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final Duration MAX_SKEW = Duration.ofMinutes(5);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");
    private static final int SCOPE_PARTS = 5;
    private static final int SIGNATURE_CHARS = 64;
    private static final int MAX_SIGNED_HEADERS = 100;

    /** A domain name and a port. A list of queues repeats it a thousand times. */
    private static final int MAX_HOST_CHARS = 260;

    /** Whether the value of an {@code Authorization} header is a signature of this kind. */
    public static boolean isSignature(@Nullable String authorization) {
        return authorization != null && authorization.startsWith(ALGORITHM);
    }

    /** Reads the head of a request, and checks all that can be checked without the key. */
    public static Checked<SignedHead> read(String method, String uri, MultiMap headers, Instant now) {
        String authorization = headers.get("Authorization");
        if (authorization == null) {
            return uri.contains(URL_SIGNATURE + "=")
                    ? readUrl(method, uri, headers, now)
                    : refused(Code.MISSING_AUTHENTICATION_TOKEN, "Request is missing Authentication Token");
        }
        if (!isSignature(authorization)) {
            return incomplete("Unsupported AWS 'algorithm': use " + ALGORITHM + ".");
        }
        if (headers.contains(TOKEN)) {
            return noTokens();
        }
        Map<String, String> fields = fields(authorization.substring(ALGORITHM.length()), ",");
        for (String name : FIELDS) {
            if (!fields.containsKey(name)) {
                return incomplete("Authorization header requires '" + name + "' parameter.");
            }
        }
        Fault late = checkTime(headers.get(DATE), MAX_SKEW, now);
        if (late != null) {
            return Checked.refused(late);
        }
        return read(method, uri, headers, fields, headers.get(DATE), List.of("host", "x-amz-date"));
    }

    /** A presigned URL: the fields of the signature are parameters, and it says how long it is valid. */
    private static Checked<SignedHead> readUrl(String method, String uri, MultiMap headers, Instant now) {
        Map<String, String> query = fields(uri.substring(uri.indexOf('?') + 1), "&");
        try {
            query.replaceAll((name, value) -> URLDecoder.decode(value, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return incomplete("The query string is not encoded properly.");
        }
        if (query.containsKey(TOKEN)) {
            return noTokens();
        }
        String seconds = query.getOrDefault("X-Amz-Expires", Long.toString(MAX_SKEW.toSeconds()));
        if (!ALGORITHM.equals(query.get("X-Amz-Algorithm"))
                || !seconds.matches("\\d{1,6}")
                || Long.parseLong(seconds) > MAX_URL_LIFE.toSeconds()) {
            return incomplete("A signed URL needs X-Amz-Algorithm=" + ALGORITHM + ", and X-Amz-Expires of at most "
                    + MAX_URL_LIFE.toSeconds() + " seconds.");
        }
        String time = query.getOrDefault(DATE, "");
        Fault late = checkTime(time, Duration.ofSeconds(Long.parseLong(seconds)), now);
        if (late != null) {
            return Checked.refused(late);
        }
        Map<String, String> fields = new HashMap<>();
        FIELDS.forEach(name -> fields.put(name, query.getOrDefault("X-Amz-" + name, "")));
        // That header names an action: unsigned, it would let the holder of the URL choose another one.
        List<String> needed = headers.contains("X-Amz-Target") ? List.of("host", "x-amz-target") : List.of("host");
        return read(method, uri, headers, fields, time, needed);
    }

    private static Checked<SignedHead> noTokens() {
        return refused(
                Code.INVALID_CLIENT_TOKEN_ID, "Session tokens are not supported: use an API key that Sluice issued.");
    }

    /** @param needed headers that must be signed */
    private static Checked<SignedHead> read(
            String method, String uri, MultiMap headers, Map<String, String> fields, String time, List<String> needed) {
        String[] credential = fields.getOrDefault("Credential", "").split("/", -1);
        List<String> signed = List.of(fields.getOrDefault("SignedHeaders", "").split(";", -1));
        String signature = fields.getOrDefault("Signature", "");
        if (credential.length != SCOPE_PARTS
                || !credential[3].equals("sqs")
                || !credential[4].equals("aws4_request")
                || !time.startsWith(credential[1] + "T")) {
            return refused(
                    Code.SIGNATURE_DOES_NOT_MATCH,
                    "Credential must be KEY/DATE/REGION/sqs/aws4_request, with the date of X-Amz-Date.");
        }
        if (!signed.containsAll(needed)) {
            return refused(Code.SIGNATURE_DOES_NOT_MATCH, String.join(" and ", needed) + " must be signed headers.");
        }
        if (!isEachOnce(signed)) {
            return incomplete("'SignedHeaders' can name " + MAX_SIGNED_HEADERS + " headers, each of them once.");
        }
        if (String.valueOf(headers.get("Host")).length() > MAX_HOST_CHARS) {
            return refused(Code.INVALID_ADDRESS, "'Host' can have " + MAX_HOST_CHARS + " characters.");
        }
        String scope = String.join("/", List.of(credential).subList(1, SCOPE_PARTS));
        try {
            return Checked.of(new SignedHead(
                    credential[0],
                    scope,
                    time,
                    signature.length() == SIGNATURE_CHARS ? HexFormat.of().parseHex(signature) : new byte[0],
                    CanonicalRequest.head(method, uri, headers, signed)));
        } catch (IllegalArgumentException e) {
            return incomplete("The signature, or the query string, is not encoded properly.");
        }
    }

    /** Otherwise a stranger could have one long header copied thousands of times. */
    private static boolean isEachOnce(List<String> names) {
        Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        return names.size() <= MAX_SIGNED_HEADERS && names.stream().allMatch(seen::add);
    }

    private static Map<String, String> fields(String text, String separator) {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.split(separator, -1)) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.put(
                        field.substring(0, equals).strip(),
                        field.substring(equals + 1).strip());
            }
        }
        return fields;
    }

    /** SDKs correct their clock by the answer's {@code Date} when they see one of these. */
    private static @Nullable Fault checkTime(@Nullable String time, Duration life, Instant now) {
        Instant signed;
        try {
            signed = LocalDateTime.parse(time == null ? "" : time, TIME).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            return new Fault(
                    Code.INCOMPLETE_SIGNATURE,
                    "Authorization header requires an 'X-Amz-Date' header: yyyymmddThhmmssZ.");
        }
        if (signed.isBefore(now.minus(life))) {
            return new Fault(
                    Code.SIGNATURE_DOES_NOT_MATCH,
                    "Signature expired: " + time + " is now earlier than " + text(now.minus(life)) + " (" + text(now)
                            + " - " + life.toMinutes() + " min.)");
        }
        if (signed.isAfter(now.plus(MAX_SKEW))) {
            return new Fault(
                    Code.SIGNATURE_DOES_NOT_MATCH,
                    "Signature not yet current: " + time + " is still later than " + text(now.plus(MAX_SKEW)) + " ("
                            + text(now) + " + 5 min.)");
        }
        return null;
    }

    private static String text(Instant instant) {
        return TIME.format(instant.atOffset(ZoneOffset.UTC));
    }

    private static Checked<SignedHead> refused(Code code, String message) {
        return Checked.refused(new Fault(code, message));
    }

    private static Checked<SignedHead> incomplete(String message) {
        return refused(Code.INCOMPLETE_SIGNATURE, message);
    }

    /** The region that the client believes to be in. */
    public String region() {
        return scope.split("/", -1)[1];
    }

    /** What the client computed its signature from. @param payloadHash SHA-256 of the body */
    public String stringToSign(byte[] payloadHash) {
        String request = canonical + HexFormat.of().formatHex(payloadHash);
        byte[] hash = sha256().digest(request.getBytes(StandardCharsets.UTF_8));
        return ALGORITHM + "\n" + time + "\n" + scope + "\n" + HexFormat.of().formatHex(hash);
    }

    /** For the hash of a payload. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
