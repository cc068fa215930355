package io.sluice.tenantmanager.identity;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Verifies the certificate of a client that logs in by mutual TLS, against the certificate authorities that one tenant
 * trusts. The result is the certificate's <em>claims</em>: the parts of its subject, its serial number and its
 * alternative names, which the tenant's login rules then match. It makes no network calls, and so checks no revocation
 * lists. Immutable.
 */
public record CertificateCheck(List<X509Certificate> authorities) {
    /**
     * The refusal of an untrusted certificate. A login to an unknown tenant gets the same text, so that it does not
     * reveal which tenants exist.
     */
    public static final String UNTRUSTED = "the certificate is not from an authority that the tenant trusts";

    private static final int MAX_IN_CHAIN = 4;
    private static final int MAX_AUTHORITIES = 8;
    private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";
    private static final Map<Integer, String> ALTERNATIVE_NAMES = Map.of(1, "email", 2, "dns", 6, "uri");

    /**
     * Parses the authorities from PEM.
     *
     * @throws CertificateException with a message that says what is wrong with the text
     */
    public static CertificateCheck of(String pem) throws CertificateException {
        if (pem.contains("PRIVATE KEY")) {
            throw new CertificateException("it contains a private key");
        }
        List<X509Certificate> authorities = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.strip().getBytes(StandardCharsets.UTF_8)))
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
        if (authorities.isEmpty()
                || authorities.size() > MAX_AUTHORITIES
                || !authorities.stream().allMatch(CertificateCheck::hasUsableKey)) {
            throw new CertificateException("it needs 1 to " + MAX_AUTHORITIES
                    + " certificates with keys of EC, EdDSA, or RSA of 2048 to 4096 bits");
        }
        return new CertificateCheck(authorities);
    }

    private static boolean hasUsableKey(X509Certificate certificate) {
        return certificate.getPublicKey() instanceof RSAPublicKey rsa
                ? KeySet.isUsable(rsa.getModulus(), rsa.getPublicExponent())
                : !certificate.getPublicKey().getAlgorithm().equals("DSA");
    }

    /**
     * Returns the organisation (O) in a certificate's subject, or an empty string. It is used as the tenant's name if
     * the client gives none.
     */
    public static String organisation(X509Certificate certificate) {
        return subject(certificate).getOrDefault("o", List.of("")).get(0);
    }

    /**
     * Verifies a client's chain, and returns its claims. The caller must then call {@link #requireAuthority}.
     *
     * @param chain begins with the client's own certificate, whose private key the TLS handshake has proved
     */
    public SignedClaims verify(List<X509Certificate> chain, long nowMs) throws LoginRefused {
        List<X509Certificate> path = new ArrayList<>(chain.subList(0, 1));
        chain.stream().skip(1).takeWhile(issuer -> !endsPath(issuer, nowMs)).forEach(path::add);
        if (path.size() > MAX_IN_CHAIN || !path.stream().allMatch(CertificateCheck::hasUsableKey)) {
            throw new LoginRefused("a chain may have " + MAX_IN_CHAIN
                    + " certificates below the authority, with keys of EC, EdDSA, or RSA of 2048 to 4096 bits");
        }
        for (X509Certificate each : path) {
            requireValid(each, nowMs);
        }
        try {
            Authority authority = authorityOf(path, nowMs);
            List<String> uses = chain.get(0).getExtendedKeyUsage();
            if (uses != null && !uses.contains(CLIENT_USE)) {
                throw new LoginRefused(
                        "the certificate is not for clients: it needs the extended key usage clientAuth");
            }

            long expiresMs = path.stream()
                    .mapToLong(each -> each.getNotAfter().getTime())
                    .min()
                    .orElseThrow();
            return new SignedClaims(claims(chain.get(0)), expiresMs, authority);
        } catch (GeneralSecurityException e) {
            throw new LoginRefused(UNTRUSTED);
        }
    }

    /** An authority is its name and its key, so it stays the same when its certificate is renewed. */
    private record Authority(X500Principal name, PublicKey key) {
        static Authority of(X509Certificate certificate) {
            return new Authority(certificate.getSubjectX500Principal(), certificate.getPublicKey());
        }
    }

    /**
     * Returns when the last of the tenant's certificates for this authority expires, or 0 if the tenant lists none.
     *
     * @param signer the {@link SignedClaims#signer} of claims that {@link #verify} has returned
     */
    public long trustEndsMs(Object signer) {
        return authorities.stream()
                .filter(each -> Authority.of(each).equals(signer))
                .mapToLong(each -> each.getNotAfter().getTime())
                .max()
                .orElse(0);
    }

    /** Checks that the authority behind verified claims is still listed and valid. */
    public void requireAuthority(SignedClaims signed, long nowMs) throws LoginRefused {
        long endsMs = trustEndsMs(signed.signer());
        if (endsMs <= nowMs) {
            throw new LoginRefused(
                    endsMs == 0
                            ? UNTRUSTED
                            : "the certificate's authority expired at " + Instant.ofEpochMilli(endsMs)
                                    + ": put its renewed certificate into the tenant's logins");
        }
    }

    /**
     * Returns whether the certificate is that of a trusted authority. It need not be the listed certificate: after an
     * authority's renewal, clients keep sending its old certificate in their chains.
     */
    private boolean endsPath(X509Certificate issuer, long nowMs) {
        return authorities.contains(issuer) || trustEndsMs(Authority.of(issuer)) > nowMs;
    }

    private static void requireValid(X509Certificate certificate, long nowMs) throws LoginRefused {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (nowMs < from.toEpochMilli() || nowMs > to.toEpochMilli()) {
            throw new LoginRefused("the certificate " + LoginRefused.quotable(certificate.getSubjectX500Principal())
                    + (nowMs < from.toEpochMilli()
                            ? " is not valid before " + from + ": check the clocks"
                            : " expired at " + to + ": get a new one"));
        }
    }

    private Authority authorityOf(List<X509Certificate> path, long nowMs) throws GeneralSecurityException {
        PKIXParameters rules = new PKIXParameters(authorities.stream()
                .map(each -> new TrustAnchor(each.getSubjectX500Principal(), each.getPublicKey(), null))
                .collect(Collectors.toSet()));
        // Revocation lists are not fetched, because the certificate would choose which address the node calls.
        rules.setRevocationEnabled(false);
        rules.setDate(new Date(nowMs));
        var result = (PKIXCertPathValidatorResult) CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), rules);
        return new Authority(
                result.getTrustAnchor().getCA(), result.getTrustAnchor().getCAPublicKey());
    }

    private static Map<String, List<String>> claims(X509Certificate certificate) throws CertificateException {
        Map<String, List<String>> claims = subject(certificate);
        claims.put("serial", List.of(certificate.getSerialNumber().toString(16)));
        for (List<?> name : Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of())) {
            String claim = ALTERNATIVE_NAMES.get((Integer) name.get(0));
            if (claim != null) {
                claims.computeIfAbsent(claim, first -> new ArrayList<>()).add(String.valueOf(name.get(1)));
            }
        }
        return claims;
    }

    private static Map<String, List<String>> subject(X509Certificate certificate) {
        Map<String, List<String>> parts = new HashMap<>();
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getValue() instanceof String text) {
                    parts.computeIfAbsent(part.getType().toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                            .add(text);
                }
            }
            return parts;
        } catch (InvalidNameException e) {
            return new HashMap<>();
        }
    }
}
