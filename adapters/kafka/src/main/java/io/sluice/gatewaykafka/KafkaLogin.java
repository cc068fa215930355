package io.sluice.gatewaykafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.gateway.spi.Login;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Names;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The login of one connection, by SASL PLAIN or a certificate, and its renewals.
 *
 * <p>Clients give up for good when a login fails, and KafkaJS also when the connection ends during one. So a refusal
 * that may pass is answered like a success, and the connection is closed before it serves anything.
 */
final class KafkaLogin {
    /** Kafka's {@code connections.max.idle.ms}. Its clients close an idle connection a minute earlier. */
    static final int IDLE_MS = 600_000;

    private static final String MECHANISM = "PLAIN";
    private static final String DEFAULT_GROUP = "kafka";
    private static final String REMEDY =
            "use SASL PLAIN with TENANT or TENANT/GROUP as user name, and a key or JWT as password";

    private enum Step {
        NONE,
        BARE_TOKEN,
        AUTHENTICATE
    }

    private final KafkaLink link;
    private Step next = Step.NONE;
    private String user = "";
    private String group = DEFAULT_GROUP;

    /** Completes with the reason of a failure, or with an empty string. */
    private @Nullable Promise<String> pending;

    private boolean byCertificate;
    private boolean turnedAway;

    KafkaLogin(KafkaLink link) {
        this.link = link;
    }

    String group() {
        return group;
    }

    /** After version 0 of the handshake, the token and its answer have no header. */
    boolean awaitsBareToken() {
        return next == Step.BARE_TOKEN;
    }

    KafkaAnswer handshake(int version, KafkaReader body) {
        boolean known = body.string().equals(MECHANISM);
        KafkaError error = next != Step.NONE
                ? KafkaError.ILLEGAL_SASL_STATE
                : known ? KafkaError.NONE : KafkaError.UNSUPPORTED_SASL_MECHANISM;
        next = version == 0 ? Step.BARE_TOKEN : Step.AUTHENTICATE;
        if (error != KafkaError.NONE) {
            link.finish();
        }
        return out -> out.error(error).count(1).string(MECHANISM);
    }

    Future<KafkaAnswer> authenticate(int version, KafkaReader body) {
        byte[] token = body.bytes();
        if (next != Step.AUTHENTICATE) {
            link.finish();
            return Future.succeededFuture(answer(version, KafkaError.ILLEGAL_SASL_STATE, "send SaslHandshake first"));
        }
        return check(token)
                .map(problem -> problem.isEmpty()
                        ? answer(version, KafkaError.NONE, null)
                        : answer(version, KafkaError.SASL_AUTHENTICATION_FAILED, "Authentication failed: " + problem));
    }

    private KafkaAnswer answer(int version, KafkaError error, @Nullable String message) {
        return out -> {
            out.error(error).string(message).bytes(new byte[0]);
            if (version >= 1) {
                out.int64(error == KafkaError.NONE ? lifetimeMs() : 0);
            }
        };
    }

    /** Clients log in again shortly before it ends; 0 for never. They count it in nanoseconds, so it is bounded. */
    private long lifetimeMs() {
        return byCertificate
                ? 0
                : Math.min(Integer.MAX_VALUE, link.gateway().core.loginLeftMs());
    }

    /** Completes with what the client is told of a failure, or with an empty string. A refusal ends the connection. */
    Future<String> check(byte[] token) {
        next = Step.NONE;
        Promise<String> outcome = Promise.promise();
        pending = outcome;
        String[] parts = new String(token, UTF_8).split("\0", 4);
        String problem = problem(parts);
        if (problem != null) {
            refused(ErrorCode.UNAUTHENTICATED, problem);
        } else if (link.gateway().isLoggedIn()) {
            renew(parts[1], parts[2]);
        } else {
            logIn(parts[1], parts[2]);
        }
        return outcome.future();
    }

    private static @Nullable String problem(String[] token) {
        if (token.length != 3) {
            return "the token is malformed";
        }
        if (!token[0].isEmpty() && !token[0].equals(token[1])) {
            return "the authorization id differs from the user name";
        }
        int slash = token[1].indexOf('/');
        return slash < 0 || Names.isValid(token[1].substring(slash + 1))
                ? null
                : "the group in the user name must have 1 to 64 of a-z 0-9 . _ -";
    }

    /** The client asks for something without a login. Returns whether its certificate has logged it in. */
    boolean withoutSasl() {
        if (next != Step.NONE || link.peer().certificates().isEmpty()) {
            link.disconnect("it did not log in: set security.protocol to "
                    + (link.peer().hasTls() ? "SASL_SSL" : "SASL_PLAINTEXT") + ", and " + REMEDY);
            return false;
        }
        pending = Promise.promise();
        pending.future().onSuccess(this::reportFailure);
        logIn("", "");
        return link.gateway().isLoggedIn();
    }

    /** For a client that no answer can tell. */
    void reportFailure(String problem) {
        if (!problem.isEmpty()) {
            link.report("a login failed: " + problem);
        }
    }

    private void logIn(String name, String secret) {
        String[] parts = name.split("/", 2);
        user = name;
        group = parts.length == 2 ? parts[1] : DEFAULT_GROUP;
        if (turnedAway) {
            end("");
        } else if (!FormatFeature.KAFKA.isIn(link.node().directory().version())) {
            link.report("a login was put off: not all nodes know this protocol yet; finish their upgrade");
            end("");
        } else {
            Credential shown = new Credential.Key(parts[0], secret).orCertificate(link.peer()::certificates);
            byCertificate = shown instanceof Credential.Certificate;
            link.pause(true);
            link.gateway().core.open(new Login(shown, link.clientId(), IDLE_MS, 0, new byte[0]));
        }
    }

    private void renew(String name, String secret) {
        if (byCertificate) {
            end("");
        } else if (!name.equals(user)) {
            refused(ErrorCode.UNAUTHENTICATED, "the user name of a connection cannot change");
        } else if (link.gateway().core.renew(secret) instanceof Verdict.Refused no) {
            // A valid secret with other permissions works on the next connection.
            end(no.code() == ErrorCode.UNAUTHENTICATED ? no.message() : "");
        } else {
            tell("");
        }
    }

    void granted() {
        link.pause(false);
        tell("");
    }

    /** The gateway refuses the login, perhaps before the client has sent it. */
    void refused(ErrorCode code, String reason) {
        turnedAway = true;
        if (code == ErrorCode.QUOTA_EXCEEDED) {
            link.reportTo(user.split("/", 2)[0], "a login was put off: " + reason);
        }
        if (pending != null) {
            end(
                    switch (code) {
                        case UNAUTHENTICATED -> reason + "; " + REMEDY;
                        case FORBIDDEN, TENANT_SUSPENDED -> reason;
                        default -> "";
                    });
        }
    }

    private void end(String problem) {
        tell(problem);
        link.finish();
    }

    private void tell(String problem) {
        Promise<String> outcome = Objects.requireNonNull(pending);
        pending = null;
        outcome.complete(problem);
    }
}
