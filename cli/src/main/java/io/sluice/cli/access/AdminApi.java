package io.sluice.cli.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sluice.cli.terminal.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Speaks the admin REST interface; a refusal becomes a {@link CliException} with the problem's detail and field. */
public final class AdminApi {
    public static final ObjectMapper JSON = new ObjectMapper();
    private static final String OR_OTHER_PORT =
            "; if the port is that of another protocol, give the HTTP port (7611 unless set otherwise)";
    private static final String RETRY_TOKEN = "Sluice-Retry-Token";
    private static final String UNKNOWN = "; it is not known whether an attempt has made the change: ";
    /** With a second between them, they outlast an election. */
    private static final int MAX_ATTEMPTS = 5;

    private static final int PAGE = 1_000;
    private static final int MOST_THROTTLED_SECONDS = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(10);

    private final URI server;
    private final String authorization;
    private final HttpClient http;
    private final Consumer<String> notes;
    private @Nullable String onlyTenant;

    /**
     * @param authorization value of the header of that name
     * @param trust certificates to trust instead of the JVM's, or null
     * @param notes told what a person should know of an answer
     */
    public AdminApi(URI server, String authorization, @Nullable Path trust, Consumer<String> notes) {
        // Java's HTTP client would refuse it too, but with the secret in its message.
        if (!authorization.matches("[\\t\\x20-\\x7E\\x80-\\xFF]*")) {
            throw new CliException(
                    "the token or API key contains a line break or another character that cannot be sent;"
                            + " give it alone, on one line");
        }
        this.notes = notes;
        this.server = server;
        this.authorization = authorization;
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5));
        this.http = (trust == null ? client : client.sslContext(TrustedPem.context(trust))).build();
    }

    /** Refuses requests about other tenants. To a key, the server would say that they do not exist. */
    AdminApi onlyFor(String tenant) {
        onlyTenant = tenant;
        return this;
    }

    boolean isReady() {
        HttpRequest request = HttpRequest.newBuilder(server.resolve("/readyz"))
                .timeout(READY_TIMEOUT)
                .build();
        try {
            return send(request).statusCode() == 200;
        } catch (CliException unreached) {
            return false;
        }
    }

    public JsonNode get(String path) {
        return call("GET", path, null);
    }

    /** An answer that is no JSON. */
    public byte[] bytes(String path) {
        HttpRequest request = HttpRequest.newBuilder(server.resolve(path))
                .timeout(TIMEOUT)
                .header("Authorization", authorization)
                .build();
        HttpResponse<byte[]> response = send(request, HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() != 200) {
            throw refusal(response.statusCode(), parse(new String(response.body(), StandardCharsets.UTF_8)));
        }
        return response.body();
    }

    /** All items of a list, whatever its pages. @param name of the field that holds them */
    public ArrayNode all(String path, String name) {
        ArrayNode items = JSON.createArrayNode();
        String next = "";
        do {
            String after = next.isEmpty() ? "" : "&after=" + URLEncoder.encode(next, StandardCharsets.UTF_8);
            JsonNode page = get(path + "?limit=" + PAGE + after);
            page.path(name).forEach(items::add);
            next = page.path("next").asText("");
        } while (!next.isEmpty() && !next.equals("null"));
        return items;
    }

    /** An answer that may take minutes, and need not be JSON. */
    public HttpResponse<String> report(String path) {
        HttpResponse<String> response = send(HttpRequest.newBuilder(server.resolve(path))
                .timeout(REPORT_TIMEOUT)
                .header("Authorization", authorization)
                .build());
        if (response.statusCode() >= 400) {
            // Throws with the problem's detail.
            answer(response);
        }
        return response;
    }

    /** An answer of any size. The caller closes its body. */
    public HttpResponse<InputStream> stream(String path) throws IOException {
        HttpResponse<InputStream> response = send(untimed(path).build(), HttpResponse.BodyHandlers.ofInputStream());
        if (response.statusCode() != 200) {
            try (InputStream body = response.body()) {
                throw refusal(response.statusCode(), parse(new String(body.readAllBytes(), StandardCharsets.UTF_8)));
            }
        }
        return response;
    }

    /** Posts a body of any size. */
    public JsonNode upload(String path, InputStream body) {
        return answer(send(untimed(path)
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofInputStream(() -> body))
                .build()));
    }

    private HttpRequest.Builder untimed(String path) {
        return HttpRequest.newBuilder(server.resolve(path)).header("Authorization", authorization);
    }

    public JsonNode put(String path, JsonNode body) {
        return call("PUT", path, body);
    }

    public JsonNode patch(String path, JsonNode body) {
        return call("PATCH", path, body);
    }

    public JsonNode post(String path, @Nullable JsonNode body) {
        return call("POST", path, body);
    }

    public JsonNode delete(String path) {
        return call("DELETE", path, null);
    }

    /** A path of {@code /v1} with each part escaped. */
    public static String path(String... parts) {
        StringBuilder path = new StringBuilder("/v1");
        for (String part : parts) {
            if (part.isBlank()) {
                throw CliException.usage(
                        "a name is empty; if it comes from a variable, check that the variable is set");
            }
            path.append('/').append(URLEncoder.encode(part, StandardCharsets.UTF_8));
        }
        return path.toString();
    }

    /** The path of a queue group, or of what lies below it. */
    public static String groupPath(String tenant, String group, String... below) {
        return path(Stream.concat(Stream.of("tenants", tenant, "groups", group), Stream.of(below))
                .toArray(String[]::new));
    }

    /**
     * Sends a request whose response shows generated secrets. While its outcome is unknown, repeats it with the same
     * retry token, for which a node generates the same secrets.
     *
     * @param token from {@link RetryOption#newToken}
     * @param remedy how to get the secrets if no attempt succeeds
     */
    public JsonNode generate(String method, String path, JsonNode body, String token, String remedy) {
        return generate(method, path, body, token, remedy, MAX_ATTEMPTS);
    }

    JsonNode generate(String method, String path, JsonNode body, String token, String remedy, int maxAttempts) {
        HttpRequest request =
                request(method, path, body).header(RETRY_TOKEN, token).build();
        long endNs = System.nanoTime() + TIMEOUT.toNanos() * 2;
        for (int attempt = 1; ; attempt++) {
            String cause;
            try {
                HttpResponse<String> response = send(request);
                if (response.statusCode() < 502 || response.statusCode() > 504) {
                    return answer(response);
                }
                cause = response.headers().firstValue(RETRY_TOKEN).isPresent()
                        ? "the cluster has not confirmed the change"
                        : refusal(response.statusCode(), parse(response.body())).getMessage();
            } catch (CliException e) {
                IOException failure = e.getCause() instanceof IOException unanswered ? unanswered : null;
                if (attempt == 1 && (failure == null || isUnsent(failure))) {
                    throw e;
                } else if (failure == null) {
                    throw CliException.refused(503, e.getMessage() + UNKNOWN + remedy);
                }
                cause = e.getMessage();
            }
            if (attempt == maxAttempts || System.nanoTime() - endNs > 0) {
                throw CliException.refused(503, cause + UNKNOWN + remedy);
            }
            notes.accept(cause + "; sending the request again");
            pause();
        }
    }

    /** Whether the request has not reached an admin API. */
    private static boolean isUnsent(IOException failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException
                || String.valueOf(failure.getMessage()).matches("(?s).*(status line|plaintext connection).*");
    }

    private static void pause() {
        try {
            TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("interrupted");
        }
    }

    private JsonNode call(String method, String path, @Nullable JsonNode body) {
        return answer(send(request(method, path, body).build()));
    }

    private HttpRequest.Builder request(String method, String path, @Nullable JsonNode body) {
        HttpRequest.BodyPublisher publisher = body == null
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofString(body.toString());
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path))
                .timeout(TIMEOUT)
                .header("Authorization", authorization)
                .method(method, publisher);
        if (body != null) {
            request.header("Content-Type", "application/json");
        }
        return request;
    }

    private HttpResponse<String> send(HttpRequest request) {
        return send(request, HttpResponse.BodyHandlers.ofString());
    }

    private <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        String path = request.uri().getRawPath() + "/";
        if (onlyTenant != null
                && path.matches("/v1/tenants/.+")
                && !path.startsWith(path("tenants", onlyTenant) + "/")) {
            throw new CliException("the API key belongs to tenant " + onlyTenant
                    + ", and there is no admin token: for another tenant, set its API key or" + " SLUICE_ADMIN_TOKEN");
        }
        try {
            return sendPaced(request, handler);
        } catch (IOException e) {
            throw new CliException(unreached(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("interrupted");
        }
    }

    /** Waits while the tenant is over its rate of operations. The server refuses such a request before it acts. */
    private <T> HttpResponse<T> sendPaced(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        long waitedSeconds = 0;
        while (true) {
            HttpResponse<T> response = http.send(request, handler);
            long seconds = response.headers()
                    .firstValue("Retry-After")
                    .filter(text -> text.matches("[1-9]\\d?"))
                    .map(Long::parseLong)
                    .orElse(0L);
            waitedSeconds += seconds;
            if (response.statusCode() != 429 || seconds == 0 || waitedSeconds > MOST_THROTTLED_SECONDS) {
                return response;
            }
            TimeUnit.SECONDS.sleep(seconds);
        }
    }

    /** Names the mistake that the failure is typical of. Where the JDK has no type for one, its text picks the hint. */
    private String unreached(IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (failure instanceof HttpTimeoutException) {
            return server + " does not respond: is the address right, and does a firewall let it through?";
        } else if (failure instanceof ConnectException) {
            return "cannot connect to " + server + " (is a node running there? `./sluice up` starts one)";
        } else if (reason.contains("plaintext connection") || reason.contains("SSL message")) {
            return server + " does not use TLS: give the address as http://" + server.getAuthority() + OR_OTHER_PORT;
        } else if (hasCause(failure, CertPathBuilderException.class)) {
            return server + " shows a certificate that is not trusted: --tls-trust names the certificate of a"
                    + " private CA";
        } else if (failure instanceof SSLException) {
            String hint = hasCause(failure, CertificateException.class) ? "" : OR_OTHER_PORT;
            return "no TLS connection to " + server + ": " + reason + hint;
        } else if (reason.contains("status line")) {
            return server + " does not speak HTTP: this may be the port for clients (7610 unless set otherwise);"
                    + " --server needs the HTTP port (7611)";
        } else if (reason.contains("received no bytes") || reason.contains("EOF")) {
            return server + " closed the connection without a response: if it uses TLS, give the address as https://"
                    + server.getAuthority() + OR_OTHER_PORT;
        }
        return "no response from " + server + ": " + reason;
    }

    private static boolean hasCause(@Nullable Throwable failure, Class<? extends Throwable> type) {
        return failure != null && (type.isInstance(failure) || hasCause(failure.getCause(), type));
    }

    private JsonNode answer(HttpResponse<String> response) {
        response.headers()
                .firstValue("Age")
                .ifPresent(seconds -> notes.accept("this may be outdated: " + server
                        + " has had no contact with the other nodes for " + seconds + " s"));
        JsonNode body = parse(response.body());
        if (response.statusCode() < 400) {
            if (body.isMissingNode()) {
                throw new CliException(server + " is not the admin API of a node: it does not respond with JSON");
            }
            warnOf(body.path("nodesNotReached"));
            return body;
        }
        throw refusal(response.statusCode(), body);
    }

    private void warnOf(JsonNode notReached) {
        if (!notReached.isEmpty()) {
            StringJoiner nodes = new StringJoiner(", ");
            notReached.forEach(node -> nodes.add(node.asText()));
            notes.accept("nodes not reached: " + nodes + ". Each applies the change or stops serving clients within"
                    + " 15 s, unless it is cut off from all nodes that have it");
        }
    }

    private static CliException refusal(int status, JsonNode body) {
        String detail = body.path("detail").asText(body.path("title").asText("HTTP status " + status));
        String field = body.path("field").asText("");
        return CliException.refused(status, field.isEmpty() || detail.contains(field) ? detail : field + ": " + detail);
    }

    public static JsonNode parse(String text) {
        if (text == null || text.isBlank()) {
            return JsonNodeFactory.instance.objectNode();
        }
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
