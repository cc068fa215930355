package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.tenantmanager.api.Credential;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Reads the credential that each request carries in its fields. Stateless. */
final class RequestSignature {
    private static final String ACCESS_KEY = "AccessKey";
    private static final String SIGNATURE = "Signature";

    private RequestSignature() {}

    static String accessKeyId(Command request) {
        return request.text(ACCESS_KEY, "");
    }

    /** The signature covers the values of all other fields, in the order of their names, and then the body. */
    static Credential.Hmac of(Command request) {
        StringBuilder values = new StringBuilder();
        request.fields().forEach((name, value) -> values.append(name.equals(SIGNATURE) ? "" : value));
        byte[] signature;
        try {
            signature = Base64.getDecoder().decode(request.text(SIGNATURE, ""));
        } catch (IllegalArgumentException notBase64) {
            signature = new byte[0];
        }
        return new Credential.Hmac(
                accessKeyId(request), values.toString().getBytes(StandardCharsets.UTF_8), request.body(), signature);
    }
}
