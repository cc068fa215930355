package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.Login;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.gatewayamqp.wire.AmqpWriter;
import io.sluice.gatewayamqp.wire.TypeCodec;
import io.sluice.tenantmanager.api.Credential;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.jspecify.annotations.Nullable;

/** The SASL exchange of one connection: PLAIN, and EXTERNAL for a client with a certificate. */
final class SaslLogin {
    private static final Symbol PLAIN = Symbol.valueOf("PLAIN");
    private static final Symbol EXTERNAL = Symbol.valueOf("EXTERNAL");

    private final TypeCodec codec = TypeCodec.sasl();
    private final AmqpWriter writer;
    private @Nullable Symbol mechanism;

    SaslLogin(AmqpWriter writer) {
        this.writer = writer;
    }

    void offer(boolean hasCertificate) {
        Symbol[] offered = hasCertificate ? new Symbol[] {PLAIN, EXTERNAL} : new Symbol[] {PLAIN};
        writer.sasl(codec.encode(new SaslMechanisms().setSaslServerMechanisms(offered)));
    }

    /** Returns null if the client was asked for its credentials. */
    @Nullable
    Login read(ByteBuffer body) {
        Object frame = codec.read(body);
        if (mechanism == null && frame instanceof SaslInit init) {
            mechanism = init.getMechanism();
            if (PLAIN.equals(mechanism) && init.getInitialResponse() == null) {
                writer.sasl(codec.encode(new SaslChallenge().setChallenge(new Binary(new byte[0]))));
                return null;
            }
            return login(init.getInitialResponse());
        }
        if (frame instanceof SaslResponse response) {
            return login(response.getResponse());
        }
        throw new AmqpFault(AmqpFault.NOT_ALLOWED, "expected sasl-init");
    }

    private Login login(@Nullable ProtonBuffer response) {
        String text = response == null ? "" : response.toString(StandardCharsets.UTF_8);
        String[] parts = EXTERNAL.equals(mechanism)
                ? new String[] {"", Credential.Key.externalUser(text), ""}
                : text.split("\0", -1);
        if (parts.length != 3 || !(PLAIN.equals(mechanism) || EXTERNAL.equals(mechanism))) {
            throw new AmqpFault(AmqpFault.NOT_ALLOWED, "log in with SASL PLAIN");
        }
        String[] user = parts[1].split("/", 2);
        return new Login(
                new Credential.Key(user[0], parts[2]),
                user.length > 1 ? user[1] : "",
                2 * AmqpConnection.IDLE_TIMEOUT_MS,
                /* features= */ 0,
                new byte[0]);
    }

    boolean hasBegun() {
        return mechanism != null;
    }

    void finish(SaslCode code) {
        writer.sasl(codec.encode(new SaslOutcome().setCode(code)));
    }
}
