package io.sluice.protocols;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Issues the JWTs and client certificates of one tenant. */
final class TenantAuthority {
    private final ECKey key;
    private final X509Bundle ca;
    private final String tenant;

    TenantAuthority(String tenant) throws Exception {
        this.tenant = tenant;
        this.key = new ECKeyGenerator(Curve.P_256).generate();
        this.ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=devices")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    /** One that the account's tenant trusts. */
    static TenantAuthority of(Account account) throws Exception {
        TenantAuthority authority = new TenantAuthority(account.name());
        Eventually.gets(() -> account.admin("PUT", "/logins", authority.logins()));
        return authority;
    }

    /** Lets names that begin with {@code app} do everything. */
    String logins() {
        JsonObject jwt = JsonObject.of("issuer", "tests", "audience", tenant, "jwks", new JWKSet(key).toString());
        return JsonObject.of(
                        "jwt",
                        jwt,
                        "ca",
                        ca.getCertificatePEM(),
                        "rules",
                        List.of(rule("jwt", "sub"), rule("certificate", "cn")))
                .encode();
    }

    /** Another certificate for the authority's name and key, as PEM. */
    String renewed(Instant end) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .keyPair(ca.getKeyPair())
                .subject("CN=devices")
                .notAfter(end)
                .setIsCertificateAuthority(true)
                .buildIssuedBy(ca)
                .getCertificatePEM();
    }

    private static JsonObject rule(String by, String claim) {
        List<String> all = List.of("publish:*/*", "consume:*/*", "manage:*/*");
        return JsonObject.of("name", by, "by", by, "claim", claim, "value", "app*", "permissions", all);
    }

    /** With 200 groups, so that each protocol is tried with a token of 19 kB. */
    String token(String subject, long validSeconds) throws Exception {
        long end = Instant.now().getEpochSecond() + validSeconds;
        JsonObject claims = JsonObject.of("iss", "tests", "aud", tenant, "sub", subject, "exp", end);
        claims.put("iat", end - validSeconds);
        claims.put(
                "groups",
                Stream.generate(() -> "CN=" + UUID.randomUUID() + ",OU=Groups,DC=example,DC=com")
                        .limit(200)
                        .toList());
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims.encode()));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    X509Bundle certificate(String name) throws Exception {
        return certificate(name, new CertificateBuilder().addExtendedKeyUsageClientAuth());
    }

    X509Bundle certificate(String name, CertificateBuilder with) throws Exception {
        return with.ecp256().subject("CN=" + name + ",O=" + tenant).buildIssuedBy(ca);
    }

    static SSLContext showing(X509Bundle certificate) throws Exception {
        return NodeTls.context(certificate.toKeyManagerFactory().getKeyManagers());
    }
}
