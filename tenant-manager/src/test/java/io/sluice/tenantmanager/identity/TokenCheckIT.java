package io.sluice.tenantmanager.identity;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@VertxTest
@Timeout(120)
class TokenCheckIT {
    private volatile ECKey key;

    @Test
    void aTokenIsNotRefusedForGoodWhileItsKeyArrives(Vertx vertx) throws Exception {
        HttpServer provider = vertx.createHttpServer()
                .requestHandler(request -> request.response().end(new JWKSet(key).toString()))
                .listen(0, "127.0.0.1")
                .await(60, TimeUnit.SECONDS);
        String url = "http://127.0.0.1:" + provider.actualPort();
        TokenIssuer issuer = new TokenIssuer(url, "sluice", url + "/keys", null);
        AtomicLong nowMs = new AtomicLong();
        try (ProviderCalls calls = new ProviderCalls(() -> List.of(url))) {
            TokenCheck check = new TokenCheck(new IssuerCache(calls, nowMs::get), nowMs::get);
            for (int round = 0; round < 20; round++) {
                nowMs.addAndGet(TimeUnit.HOURS.toMillis(1));
                key = new ECKeyGenerator(Curve.P_256).keyID("key" + round).generate();
                assertThat(awaitVerified(check, issuer).signer()).isEqualTo(key.toPublicJWK());
            }
        } finally {
            provider.close().await(60, TimeUnit.SECONDS);
        }
    }

    private SignedClaims awaitVerified(TokenCheck check, TokenIssuer issuer) throws JOSEException {
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                new Payload(JsonObject.of("iss", issuer.issuer(), "exp", 9_999_999_999L)
                        .encode()));
        token.sign(new ECDSASigner(key));
        return Eventually.despite(
                failure -> failure instanceof LoginRefused refused
                        && refused.result().code() == ErrorCode.UNAVAILABLE,
                () -> check.verify(token.serialize(), issuer));
    }
}
