package io.sluice.tenantmanager.identity;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigInteger;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A JWT issuer's parsed JSON Web Key Set (JWKS; RFC 7517, section 5). It separates the public keys that can verify
 * tokens from those that are skipped, such as encryption keys and RSA keys that are too short. The reason for each
 * skipped key appears in errors and warnings. Immutable.
 */
public record KeySet(List<JWK> usable, List<Skipped> skipped) {
    private static final int MAX_KEYS = 32;
    private static final int MAX_KEYS_TRIED = 2;
    private static final int MIN_RSA_BITS = 2_048;
    private static final int MAX_RSA_BITS = 4_096;
    private static final Map<JWSAlgorithm, Curve> CURVES =
            Map.of(JWSAlgorithm.ES256, Curve.P_256, JWSAlgorithm.ES384, Curve.P_384, JWSAlgorithm.ES512, Curve.P_521);

    /**
     * A key that cannot be used.
     *
     * @param id its {@code kid}, or else its position in the set
     */
    public record Skipped(String id, String reason) {
        public String sentence() {
            return "the issuer's key '" + id + "' is skipped, since " + reason;
        }
    }

    /**
     * Parses a JWKS.
     *
     * @param stored whether the text will be stored in the control log, so that private keys must be refused
     */
    static KeySet parse(String json, boolean stored) throws IOException {
        JsonArray entries = entries(json);
        List<JWK> usable = new ArrayList<>();
        List<Skipped> skipped = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            JsonObject entry = entries.getValue(i) instanceof JsonObject object ? object : new JsonObject();
            String id = entry.getValue("kid") instanceof String kid ? LoginRefused.quotable(kid) : "#" + (i + 1);
            if (stored && (entry.getValue("d") != null || entry.getValue("k") != null || entry.getValue("p") != null)) {
                throw new IOException("the JWKS must have public keys only: remove '" + id + "'");
            }
            String reason = usable.size() < MAX_KEYS ? add(entry, usable) : "only " + MAX_KEYS + " keys are used";
            if (reason != null && skipped.size() < MAX_KEYS) {
                skipped.add(new Skipped(id, reason));
            }
        }
        return new KeySet(List.copyOf(usable), List.copyOf(skipped));
    }

    private static JsonArray entries(String json) throws IOException {
        try {
            return Objects.requireNonNull(new JsonObject(json).getJsonArray("keys"));
        } catch (RuntimeException e) {
            throw new IOException("the keys are not a JWKS: give a JSON object with a list \"keys\" of public keys", e);
        }
    }

    /** Returns why the key was not added, or null. */
    private static @Nullable String add(JsonObject entry, List<JWK> usable) {
        // The key itself is trusted, so its certificates do not matter.
        List.of("x5c", "x5t", "x5u").forEach(entry::remove);
        try {
            JWK key = JWK.parse(entry.encode());
            String problem = problem(key);
            if (problem == null) {
                usable.add(key);
            }
            return problem;
        } catch (ParseException | RuntimeException e) {
            return "it cannot be read (" + LoginRefused.quotable(e.getMessage()) + ")";
        }
    }

    private static @Nullable String problem(JWK key) {
        if (key.isPrivate()) {
            return "its secret is published";
        }
        if (key.getKeyUse() != null && !KeyUse.SIGNATURE.equals(key.getKeyUse())
                || key.getAlgorithm() != null
                        && !supports(JWSAlgorithm.parse(key.getAlgorithm().getName()))) {
            return "it is not for signatures by RSA or ECDSA";
        }
        boolean usable = key instanceof RSAKey rsa
                ? isUsable(
                        rsa.getModulus().decodeToBigInteger(),
                        rsa.getPublicExponent().decodeToBigInteger())
                : key instanceof ECKey ec && CURVES.containsValue(ec.getCurve());
        return usable ? null : "it is neither RSA of 2048 to 4096 bits nor EC on a NIST curve";
    }

    /**
     * Returns whether an RSA key's size is allowed. There is a maximum because signatures are verified on event loops,
     * where one tenant's slow key would delay other tenants.
     */
    static boolean isUsable(BigInteger modulus, BigInteger exponent) {
        return modulus.bitLength() >= MIN_RSA_BITS
                && modulus.bitLength() <= MAX_RSA_BITS
                && exponent.bitLength() <= Integer.SIZE;
    }

    static boolean supports(JWSAlgorithm algorithm) {
        return JWSAlgorithm.Family.RSA.contains(algorithm) || CURVES.containsKey(algorithm);
    }

    /** Returns the keys that may have signed a token with this header, at most {@link #MAX_KEYS_TRIED}. */
    List<JWK> candidates(JWSHeader header) {
        JWSAlgorithm algorithm = header.getAlgorithm();
        return usable.stream()
                .filter(key -> isNamed(key, header))
                .filter(key -> key.getAlgorithm() == null || key.getAlgorithm().equals(algorithm))
                .filter(key -> key instanceof ECKey ec
                        ? ec.getCurve().equals(CURVES.get(algorithm))
                        : JWSAlgorithm.Family.RSA.contains(algorithm))
                .limit(MAX_KEYS_TRIED)
                .toList();
    }

    private static boolean isNamed(JWK key, JWSHeader header) {
        if (header.getKeyID() != null) {
            return header.getKeyID().equals(key.getKeyID());
        }
        var wanted = header.getX509CertSHA256Thumbprint();
        var own = key.getX509CertSHA256Thumbprint();
        return wanted == null || own == null || wanted.equals(own);
    }
}
