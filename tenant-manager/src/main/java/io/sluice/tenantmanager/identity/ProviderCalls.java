package io.sluice.tenantmanager.identity;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;

/**
 * Makes all HTTP requests of a node to identity providers: for discovery documents, public keys, tokens and UserInfo.
 *
 * <p>A tenant can configure its issuer's URL, and must not be able to make a node call arbitrary addresses. So only
 * <em>origins</em> ({@code scheme://host:port}) that an admin has listed are called, and no redirect is followed. Safe
 * for any thread.
 */
public final class ProviderCalls implements AutoCloseable {
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_BYTES = 64 * 1024;
    private static final int THREADS_PER_POOL = 2;
    private static final int MAX_WAITING = 256;

    private final Supplier<List<String>> origins;
    private final Map<String, ExecutorService> pools = new ConcurrentHashMap<>();

    private volatile ProviderTrust trust = new ProviderTrust("");

    public ProviderCalls(Supplier<List<String>> origins) {
        this.origins = origins;
    }

    void trust(String authoritiesFile) {
        trust = new ProviderTrust(authoritiesFile);
    }

    /** Returns an instance that allows other origins, to test them before they are configured. */
    ProviderCalls withOrigins(List<String> listed) {
        ProviderCalls other = new ProviderCalls(() -> listed);
        other.trust = trust;
        return other;
    }

    /** Returns a URL's {@code scheme://host:port}, or empty unless it is HTTPS, or HTTP on loopback. */
    public static String originOf(String url) {
        try {
            URI uri = new URI(url);
            String host = Objects.requireNonNullElse(uri.getHost(), "").toLowerCase(Locale.ROOT);
            boolean https = "https".equals(uri.getScheme());
            boolean local = "http".equals(uri.getScheme())
                    && Set.of("localhost", "127.0.0.1", "[::1]").contains(host);
            int port = uri.getPort() >= 0 ? uri.getPort() : https ? 443 : 80;
            return (https || local) && !host.isEmpty() && uri.getRawUserInfo() == null
                    ? uri.getScheme() + "://" + host + ":" + port
                    : "";
        } catch (URISyntaxException e) {
            return "";
        }
    }

    boolean allows(String url) {
        return isListed(url, origins.get());
    }

    public static boolean isListed(String url, List<String> origins) {
        String origin = originOf(url);
        return !origin.isEmpty()
                && origins.stream().map(ProviderCalls::originOf).anyMatch(origin::equals);
    }

    /**
     * Runs a blocking task in the thread pool with this name. Fetches of keys use one pool for each origin, so that a
     * provider that hangs delays no other. Sign-ins have a pool of their own.
     */
    <T> CompletableFuture<T> runInPool(String pool, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            pools.computeIfAbsent(pool, first -> newPool()).execute(() -> {
                try {
                    result.complete(task.call());
                } catch (Exception e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(new IOException("too many requests wait for the provider: try again"));
        }
        return result;
    }

    private static ExecutorService newPool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS_PER_POOL,
                THREADS_PER_POOL,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> new Thread(task, "identity-provider"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Sends a GET request, and returns the JSON of the response. Blocks. */
    JsonObject get(String url) throws IOException {
        return call(url, "", "");
    }

    /**
     * Sends a request, and returns the JSON of the response. Blocks.
     *
     * @param form the body of a POST, or empty for a GET
     * @param authorization the value of that header, or empty
     */
    JsonObject call(String url, String form, String authorization) throws IOException {
        if (!allows(url)) {
            throw notListed(url);
        }
        HttpURLConnection http = (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            if (http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(trust.sockets());
            }
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(TIMEOUT_MS);
            http.setReadTimeout(TIMEOUT_MS);
            http.setRequestProperty("Accept", "application/json, */*");
            if (!authorization.isEmpty()) {
                http.setRequestProperty("Authorization", authorization);
            }
            if (!form.isEmpty()) {
                http.setDoOutput(true);
                http.getOutputStream().write(form.getBytes(StandardCharsets.UTF_8));
            }
            return answer(http, !form.isEmpty());
        } catch (Rejected e) {
            throw e;
        } catch (SSLHandshakeException e) {
            throw new IOException(
                    url + " fails the TLS handshake (" + e.getMessage()
                            + "): if a private CA made its certificate, name that CA in admin.providerCa",
                    e);
        } catch (UnknownHostException e) {
            throw new IOException(url + " cannot be read: the name of its host is not known", e);
        } catch (IOException e) {
            throw new IOException(url + " cannot be read: " + e.getMessage(), e);
        } finally {
            http.disconnect();
        }
    }

    static IOException notListed(String url) {
        return new IOException("nodes may not call " + url + ": an admin has to list its origin (sluice identity put)");
    }

    /** Thrown when the token endpoint responds, but refuses the request (RFC 6749, section 5.2). */
    static final class Rejected extends IOException {
        private static final long serialVersionUID = 1;

        /** The standard's code for the cause, or empty. */
        final String error;

        private Rejected(int status, JsonObject body) {
            super(LoginRefused.quotable(("status " + status + " " + body.getValue("error", "") + " "
                            + body.getValue("error_description", ""))
                    .strip()));
            this.error = String.valueOf(body.getValue("error", ""));
        }
    }

    /**
     * Reads a response. The body of an error is quoted in the exception only for the token endpoint. A tenant may have
     * chosen any other URL, and must not get to read its responses.
     */
    private static JsonObject answer(HttpURLConnection http, boolean ofTokens) throws IOException {
        int status = http.getResponseCode();
        if (ofTokens && status >= HttpURLConnection.HTTP_BAD_REQUEST && status <= HttpURLConnection.HTTP_FORBIDDEN) {
            throw new Rejected(status, errorBody(http));
        }
        if (status != HttpURLConnection.HTTP_OK) {
            throw new IOException("it responds with status " + status);
        }
        return json(http.getInputStream(), ofTokens ? 2 * MAX_BYTES : MAX_BYTES);
    }

    private static JsonObject errorBody(HttpURLConnection http) {
        try {
            return json(Objects.requireNonNullElseGet(http.getErrorStream(), InputStream::nullInputStream), MAX_BYTES);
        } catch (IOException noJson) {
            return new JsonObject();
        }
    }

    private static JsonObject json(InputStream in, int maxBytes) throws IOException {
        byte[] body = in.readNBytes(maxBytes + 1);
        if (body.length > maxBytes) {
            throw new IOException("its response has more than " + maxBytes + " bytes");
        }
        try {
            return new JsonObject(Buffer.buffer(body));
        } catch (RuntimeException e) {
            throw new IOException("its response is not a JSON object", e);
        }
    }

    @Override
    public void close() {
        pools.values().forEach(ExecutorService::shutdownNow);
    }
}
