package io.sluice.tenantmanager.rest.request;

import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.directory.SecretStrength;
import io.vertx.core.http.HttpServerRequest;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Generates the secrets of new API keys and operator tokens for one request, in such a way that a retry gets the same
 * ones. The cluster normally stores only a secret's hash, so a lost response would otherwise lose the secret.
 *
 * <p>A secret is derived from the cluster secret, the caller's credential, the request, and a <em>retry token</em>: a
 * random value in the header {@link #HEADER}. So any node generates the same secret for the same request and token. A
 * request without the header gets a random token, which is sent to the caller only if the outcome is unknown.
 *
 * <p><em>Confined to:</em> one request.
 */
public final class GeneratedSecrets {
    public static final String HEADER = "Sluice-Retry-Token";

    private static final String PURPOSE = "generated secret";
    private static final String IN_CONTEXT = "sluice.generatedSecrets";

    private final Request request;
    private final ClusterKeys keys;
    private final String token;
    private final boolean mayBeRepetition;
    private final String requestHash;
    private boolean endsCredential;

    /** @throws Declined if the request's retry token could be guessed */
    public GeneratedSecrets(Request request, ClusterKeys keys, KeyMaterial material) {
        HttpServerRequest http = request.ctx().request();
        String sent = http.getHeader(HEADER);
        if (sent != null && SecretStrength.problem(sent, false) != null) {
            throw Declined.invalid(
                    HEADER,
                    "it must be 32 to 128 random characters from A-Z a-z 0-9 _ -: generate one, for example with"
                            + " `openssl rand -hex 32`");
        }
        this.request = request;
        this.keys = keys;
        this.token = sent == null ? material.make().hash() : sent;
        this.mayBeRepetition = sent != null;
        // Only the last part can contain a line break.
        String parts = String.join(
                "\n",
                token,
                Objects.requireNonNullElse(http.getHeader("Authorization"), ""),
                http.path(),
                Objects.requireNonNullElse(request.ctx().body().asString(), ""));
        this.requestHash = HexFormat.of().formatHex(KeyMaterial.hash(parts));
    }

    /** Returns the instance that has generated a secret for this request, or null. */
    static @Nullable GeneratedSecrets of(Request request) {
        return request.ctx().get(IN_CONTEXT);
    }

    /** @param name of the API key or operator that gets the secret */
    public KeyMaterial.HashedSecret make(KeyMaterial.Kind kind, String name) {
        request.ctx().put(IN_CONTEXT, this);
        return KeyMaterial.of(kind, keys.derive(PURPOSE, requestHash + name));
    }

    /** Returns whether the caller sent the retry token, so that an earlier request may have stored these secrets. */
    public boolean mayBeRepetition() {
        return mayBeRepetition;
    }

    /** Records that the request invalidates its own credential at once, so that a retry may be unable to log in. */
    public void endsCredential() {
        endsCredential = true;
    }

    /** Responds that the outcome is not known, and how to get the secrets. */
    void refuseAsUnknown() {
        String detail = "it is not known whether the change was made. To get its generated secret, send the same"
                + " request again with the header '" + HEADER + ": " + token + "'";
        String lockedOut = ". If that gets 401, your own secret has been replaced: have an admin rotate it again";
        request.ctx().response().putHeader(HEADER, token).putHeader("Cache-Control", "no-store");
        request.refuse(Problem.unavailable(endsCredential ? detail + lockedOut : detail));
    }
}
