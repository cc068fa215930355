package io.sluice.protocols;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.function.IntSupplier;

/** Gives out the tokens of an authority for OAuth's grant {@code client_credentials}, on loopback. */
final class TokenEndpoint implements AutoCloseable {
    /** Kafka's Java client calls no other URLs. */
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    final TenantAuthority authority;
    private final Vertx vertx = Vertx.vertx();
    private final String url;

    TokenEndpoint(TenantAuthority authority, IntSupplier validSeconds) {
        this.authority = authority;
        int port = vertx.createHttpServer()
                .requestHandler(request -> vertx.executeBlocking(() -> authority.token("app", validSeconds.getAsInt()))
                        .onSuccess(token -> request.response()
                                .end(JsonObject.of("access_token", token).encode())))
                .listen(0, Account.HOST)
                .await()
                .actualPort();
        url = "http://" + Account.HOST + ":" + port + "/token";
        System.setProperty(ALLOWED_URLS, url);
    }

    /** Those of the manual, but the client renews early, since these tokens last for seconds. */
    String[] settings(String tenant, String group) {
        String classes = "org.apache.kafka.common.security.oauthbearer.";
        return new String[] {
            "sasl.mechanism=OAUTHBEARER",
            "sasl.oauthbearer.token.endpoint.url=" + url,
            "sasl.login.callback.handler.class=" + classes + "OAuthBearerLoginCallbackHandler",
            "sasl.oauthbearer.jwt.validator.class=" + classes + "ClientJwtValidator",
            "sasl.login.refresh.window.factor=0.5",
            "sasl.jaas.config=" + classes + "OAuthBearerLoginModule required clientId=\"app\" clientSecret=\"secret\""
                    + " extension_tenant=\"%s\" extension_group=\"%s\";".formatted(tenant, group)
        };
    }

    @Override
    public void close() {
        System.clearProperty(ALLOWED_URLS);
        vertx.close().await();
    }
}
