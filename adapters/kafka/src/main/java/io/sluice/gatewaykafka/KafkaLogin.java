package io.sluice.gatewaykafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs the login of one connection, by SASL or by a certificate, and its renewals.
 *
 * <p>Clients stop retrying when a login fails, and KafkaJS also stops when the connection ends during a login. So after
 * a temporary refusal the client gets a successful response, and the connection is closed before it serves a request.
 */
final class KafkaLogin {
    /** Kafka's {@code connections.max.idle.ms}. Its clients close an idle connection a minute earlier. */
    static final int IDLE_MS = 600_000;

    static final String DEFAULT_GROUP = "kafka";

    /** The challenge by which OAUTHBEARER refuses a token (RFC 7628). */
    private static final String INVALID_TOKEN = "{\"status\":\"invalid_token\"}";

    private enum Step {
        NONE,
        BARE_TOKEN,
        AUTHENTICATE
    }

    private final KafkaLink link;
    private Step next = Step.NONE;
    private SaslMechanism mechanism = SaslMechanism.PLAIN;
    private String tenant = "";
    private String group = DEFAULT_GROUP;

    /** Completes with the reason of a failure, or with an empty string. */
    private @Nullable Promise<String> pending;

    private boolean byCertificate;
    private boolean turnedAway;
    private boolean expired;
    private long expiredNs;

    KafkaLogin(KafkaLink link) {
        this.link = link;
    }

    String group() {
        return group;
    }

    /** Returns whether the next frame is a SASL token without a header, as after version 0 of the handshake. */
    boolean awaitsBareToken() {
        return next == Step.BARE_TOKEN;
    }

    KafkaResponse handshake(int version, RequestFields body) {
        String wanted = body.string("mechanism");
        boolean known = SaslMechanism.NAMES.contains(wanted);
        KafkaError error = next != Step.NONE
                ? KafkaError.ILLEGAL_SASL_STATE
                : known ? KafkaError.NONE : KafkaError.UNSUPPORTED_SASL_MECHANISM;
        next = version == 0 ? Step.BARE_TOKEN : Step.AUTHENTICATE;
        if (error == KafkaError.NONE) {
            mechanism = SaslMechanism.valueOf(wanted);
        } else {
            link.closer.finish();
        }
        return out -> out.put("errorCode", error).strings("mechanisms", SaslMechanism.NAMES);
    }

    /**
     * Serves SaslAuthenticate. A failure is reported at once, since KafkaJS and aiokafka would mistake the challenge of
     * RFC 7628 for a success.
     */
    Future<KafkaResponse> authenticate(RequestFields body) {
        byte[] token = body.bytes("authBytes");
        if (next != Step.AUTHENTICATE) {
            link.closer.finish();
            return Future.succeededFuture(answer(KafkaError.ILLEGAL_SASL_STATE, "send SaslHandshake first"));
        }
        return check(token)
                .map(problem -> problem.isEmpty()
                        ? answer(KafkaError.NONE, null)
                        : answer(KafkaError.SASL_AUTHENTICATION_FAILED, "Authentication failed: " + problem));
    }

    private KafkaResponse answer(KafkaError error, @Nullable String message) {
        return out -> out.put("errorCode", error)
                .put("errorMessage", message)
                .put("sessionLifetimeMs", error == KafkaError.NONE ? lifetimeMs() : 0);
    }

    /**
     * Checks a token that came without a header, and passes the response to {@code reply}. PLAIN has no response for a
     * failure.
     */
    void authenticateBare(byte[] token, Consumer<byte[]> reply) {
        check(token).onSuccess(problem -> {
            reportFailure(problem);
            if (problem.isEmpty()) {
                reply.accept(new byte[0]);
            } else if (mechanism == SaslMechanism.OAUTHBEARER) {
                reply.accept(INVALID_TOKEN.getBytes(UTF_8));
            }
        });
    }

    /**
     * Returns the session lifetime, shortly before whose end clients log in again; 0 means no end. It is limited, since
     * clients convert it to nanoseconds.
     */
    private long lifetimeMs() {
        return byCertificate
                ? 0
                : Math.min(Integer.MAX_VALUE, link.gateway().core.loginLeftMs());
    }

    /**
     * Checks a token. Completes with the error text for the client, or with an empty string. A refusal ends the
     * connection.
     */
    private Future<String> check(byte[] token) {
        next = Step.NONE;
        Promise<String> outcome = Promise.promise();
        pending = outcome;
        SaslMessage message = token.length > Wire.MAX_BYTES_BEFORE_LOGIN
                ? new SaslMessage.Unusable("the login has more than " + Wire.MAX_BYTES_BEFORE_LOGIN + " bytes")
                : mechanism.read(new String(token, UTF_8));
        if (message instanceof SaslMessage.Unusable unusable) {
            refused(ErrorCode.UNAUTHENTICATED, unusable.problem());
        } else if (message instanceof SaslMessage.Shown shown) {
            if (link.gateway().isLoggedIn()) {
                renew(shown);
            } else {
                logIn(shown);
            }
        }
        return outcome.future();
    }

    /**
     * Logs in a client that sends a request without SASL, by its certificate. Returns whether the client is now logged
     * in.
     */
    boolean withoutSasl() {
        if (next != Step.NONE || link.peer().certificates().isEmpty()) {
            link.disconnect("the client did not log in: set security.protocol to "
                    + (link.peer().hasTls() ? "SASL_SSL" : "SASL_PLAINTEXT") + ", and " + mechanism.remedy);
            return false;
        }
        pending = Promise.promise();
        pending.future().onSuccess(this::reportFailure);
        logIn(new SaslMessage.Shown("", DEFAULT_GROUP, ""));
        return link.gateway().isLoggedIn();
    }

    /** Records a failed login as an event, for cases in which no response can carry the reason. */
    private void reportFailure(String problem) {
        if (!problem.isEmpty()) {
            link.report("a login failed: " + problem);
        }
    }

    private void logIn(SaslMessage.Shown message) {
        tenant = message.tenant();
        group = message.group();
        Directory directory = link.node().directory();
        // A starting node's directory may not show an upgrade yet, and its refusal of a transaction would be final.
        if (turnedAway || !directory.isCaughtUp() && !FormatFeature.KAFKA_TRANSACTIONS.isIn(directory.version())) {
            end("");
        } else if (!FormatFeature.KAFKA.isIn(directory.version())) {
            link.report("a login was postponed: not all nodes allow this protocol yet; " + FormatVersion.REMEDY);
            end("");
        } else {
            Credential shown = new Credential.Key(tenant, message.secret()).orCertificate(link.peer()::certificates);
            byCertificate = shown instanceof Credential.Certificate;
            link.pause(true);
            link.gateway().core.open(new Login(shown, link.clientId(), IDLE_MS, /* features= */ 0, new byte[0]));
        }
    }

    private void renew(SaslMessage.Shown message) {
        if (byCertificate) {
            end("");
        } else if (!message.tenant().equals(tenant) || !message.group().equals(group)) {
            refused(ErrorCode.UNAUTHENTICATED, "the tenant and the queue group of a connection cannot change");
        } else if (link.gateway().core.renew(message.secret()) instanceof Verdict.Refused no) {
            // A valid secret with other permissions works on the next connection.
            end(no.code() == ErrorCode.UNAUTHENTICATED ? no.message() : "");
        } else {
            expired = false;
            tell("");
        }
    }

    /**
     * Records that the token has expired, and returns whether the connection may stay open for a new token. OAUTHBEARER
     * clients fetch a new token only when they use the connection again, and KafkaJS stops if it has closed meanwhile.
     */
    boolean expire() {
        long nowNs = link.services().timers().nowNs();
        expiredNs = expired ? expiredNs : nowNs;
        expired = mechanism == SaslMechanism.OAUTHBEARER && !byCertificate;
        return expired && TimeUnit.NANOSECONDS.toMillis(nowNs - expiredNs) < IDLE_MS;
    }

    /** Returns whether the token has expired, in which case only a renewal may be served. */
    boolean hasExpired() {
        return expired;
    }

    void granted() {
        link.pause(false);
        tell("");
    }

    /** Handles the gateway's refusal of the login, which may come before the client has sent its login. */
    void refused(ErrorCode code, String reason) {
        turnedAway = true;
        if (code == ErrorCode.QUOTA_EXCEEDED) {
            link.reportTo(tenant, "a login was postponed: " + reason);
        }
        if (pending != null) {
            end(
                    switch (code) {
                        case UNAUTHENTICATED -> reason + "; " + mechanism.remedy;
                        case FORBIDDEN, TENANT_SUSPENDED -> reason;
                        default -> "";
                    });
        }
    }

    private void end(String problem) {
        tell(problem);
        link.closer.finish();
    }

    private void tell(String problem) {
        Promise<String> outcome = Objects.requireNonNull(pending);
        pending = null;
        outcome.complete(problem);
    }
}
