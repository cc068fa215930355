package io.sluice.tenantmanager.api;

import io.sluice.protocol.Names;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The proof of identity that a client presents. Each kind is a record, and {@link Directory#authenticate} checks it.
 */
public sealed interface Credential {
    /**
     * Returns the client's certificate if the client presented one and gave no secret. Otherwise returns this
     * credential.
     */
    default Credential orCertificate(Supplier<List<X509Certificate>> shown) {
        return this;
    }

    /**
     * A tenant's name with the secret of an API key, or with a JWT. Sluice's own protocols, SASL PLAIN and MQTT use it.
     */
    record Key(String tenant, String secret) implements Credential {
        /** The password that means "use my certificate", for client libraries that refuse an empty password. */
        private static final String NO_SECRET = "certificate";

        private static final String BASIC = "Basic ";

        /** Reads the value of a header {@code Authorization: Basic …}; null for any other. */
        public static @Nullable Key ofBasic(@Nullable String header) {
            if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
                return null;
            }
            try {
                byte[] decoded = Base64.getDecoder()
                        .decode(header.substring(BASIC.length()).strip());
                String[] pair = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
                return pair.length == 2 ? new Key(pair[0], pair[1]) : null;
            } catch (IllegalArgumentException notBase64) {
                return null;
            }
        }

        /**
         * Returns the user name in a client's SASL EXTERNAL response: {@code TENANT} or {@code TENANT/APPLICATION}.
         * Returns an empty string for anything else, since some clients send a placeholder or their certificate's
         * subject.
         */
        public static String externalUser(String response) {
            return Names.isValid(response.split("/", 2)[0]) ? response : "";
        }

        /**
         * Returns whether the secret is a JWT. A JWT begins with a JSON object in base64 and has dots, unlike an API
         * key.
         */
        public boolean isToken() {
            return secret.startsWith("e") && secret.indexOf('.') != secret.lastIndexOf('.');
        }

        @Override
        public Credential orCertificate(Supplier<List<X509Certificate>> shown) {
            List<X509Certificate> chain = secret.isEmpty() || secret.equals(NO_SECRET) ? shown.get() : List.of();
            return chain.isEmpty() ? this : new Certificate(tenant, chain);
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "Key[" + tenant + "]";
        }
    }

    /**
     * A request signature of AWS Signature Version 4, made with the secret of a signing key.
     *
     * @param scope {@code yyyymmdd/region/service/aws4_request}
     * @param stringToSign the text that the server derives from the request; the caller has checked the request's time
     */
    record Signature(String accessKeyId, String scope, String stringToSign, byte[] signature) implements Credential {
        /** Omits the signature, which an attacker could replay. */
        @Override
        public String toString() {
            return "Signature[" + accessKeyId + "]";
        }
    }

    /**
     * An HMAC-SHA1 by the secret of a signing key, as clients of RocketMQ add it to each request.
     *
     * @param head and {@code body}, one after the other, are the signed bytes
     */
    record Hmac(String accessKeyId, byte[] head, byte[] body, byte[] signature) implements Credential {
        /** Omits the signature, which an attacker could replay. */
        @Override
        public String toString() {
            return "Hmac[" + accessKeyId + "]";
        }
    }

    /**
     * A client certificate whose key the TLS handshake has proved.
     *
     * @param tenant empty to use the organisation in the certificate's subject
     * @param chain not empty; the client's own certificate comes first
     */
    record Certificate(String tenant, List<X509Certificate> chain) implements Credential {}

    /**
     * The identity of a connection that the gateway opens internally, on behalf of clients that have already logged in.
     * It is accepted without proof, so it must never be built from a client's input.
     */
    record Vouched(long tenantId, String tenant, String keyName, List<String> permissions) implements Credential {}
}
