package io.sluice.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.netty.pkitesting.X509Bundle;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.KeyCertOptions;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A provider on loopback that, like Okta, takes one kind of client credentials and has groups in UserInfo only. */
final class MockOkta implements AutoCloseable {
    static final String SECRET = "the-clients-secret";

    private final Vertx vertx = Vertx.vertx();
    private final HttpServer server;
    private volatile ECKey key;
    private volatile String idToken = "";

    MockOkta(X509Bundle certificate) throws Exception {
        key = new ECKeyGenerator(Curve.P_256).generate();
        server = vertx.createHttpServer(new HttpServerOptions()
                .setSsl(true)
                .setKeyCertOptions(KeyCertOptions.wrap(certificate.toKeyManagerFactory())));
        server.requestHandler(request -> request.body()
                        .onSuccess(form -> request.response()
                                .end(answer(request, form.toString()).encode())))
                .listen(0, "127.0.0.1")
                .await(60, TimeUnit.SECONDS);
    }

    String url() {
        return "https://127.0.0.1:" + server.actualPort();
    }

    /** A person signs in. The token has a signing key that no node has seen. */
    void authorize(String subject, String nonce) throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID(nonce).generate();
        JsonObject claims =
                JsonObject.of("iss", url(), "aud", "sluice", "sub", subject, "exp", 9_999_999_999L, "nonce", nonce);
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(nonce).build(), new Payload(claims.encode()));
        token.sign(new ECDSASigner(key));
        idToken = token.serialize();
    }

    private JsonObject answer(HttpServerRequest request, String form) {
        return switch (request.path()) {
            case "/keys" -> new JsonObject(new JWKSet(key).toString());
            case "/token" -> tokens(request, form);
            case "/userinfo" -> userInfo(request);
            default ->
                JsonObject.of("issuer", url(), "jwks_uri", url() + "/keys")
                        .put("authorization_endpoint", url() + "/authorize")
                        .put("token_endpoint", url() + "/token")
                        .put("userinfo_endpoint", url() + "/userinfo");
        };
    }

    private JsonObject tokens(HttpServerRequest request, String form) {
        String basic = "Basic " + Base64.getEncoder().encodeToString(("sluice:" + SECRET).getBytes(UTF_8));
        if (!basic.equals(request.getHeader("Authorization")) || form.contains("client_id=")) {
            return error(request, 401, "invalid_client");
        } else if (form.contains("code=used")) {
            return error(request, 400, "invalid_grant");
        } else if (form.contains("code=down")) {
            return error(request, 503, "temporarily_unavailable");
        }
        return JsonObject.of("id_token", idToken, "access_token", "opaque");
    }

    private static JsonObject userInfo(HttpServerRequest request) {
        Stream<String> groups =
                Stream.iterate("platform", before -> UUID.randomUUID().toString());
        return "Bearer opaque".equals(request.getHeader("Authorization"))
                ? JsonObject.of(
                        "sub",
                        "ann",
                        "email",
                        "ann@example.com",
                        "groups",
                        groups.limit(200).toList())
                : error(request, 401, "invalid_token");
    }

    private static JsonObject error(HttpServerRequest request, int status, String error) {
        request.response().setStatusCode(status);
        return JsonObject.of("error", error);
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
