package io.sluice.gatewaykafka;

import io.sluice.protocol.Names;
import java.util.List;
import java.util.stream.Stream;

/** The ways in which a client names its tenant and shows its secret. */
enum SaslMechanism {
    PLAIN("use SASL PLAIN with TENANT or TENANT/GROUP as user name, and an API key or JWT as password"),
    OAUTHBEARER("with OAUTHBEARER, the SASL extension tenant names the tenant, or else the audience sluice-TENANT");

    static final List<String> NAMES = Stream.of(values()).map(Enum::name).toList();

    /** Follows the reason of a failed login. */
    final String remedy;

    SaslMechanism(String remedy) {
        this.remedy = remedy;
    }

    SaslMessage read(String message) {
        return switch (this) {
            case PLAIN -> readPlain(message.split("\0", 4));
            case OAUTHBEARER -> BearerMessage.read(message);
        };
    }

    private static SaslMessage readPlain(String[] parts) {
        if (parts.length != 3) {
            return new SaslMessage.Unusable("the token is malformed");
        }
        if (!parts[0].isEmpty() && !parts[0].equals(parts[1])) {
            return new SaslMessage.Unusable("the authorization id differs from the user name");
        }
        String[] user = parts[1].split("/", 2);
        String group = user.length == 2 ? user[1] : KafkaLogin.DEFAULT_GROUP;
        return Names.isValid(group)
                ? new SaslMessage.Shown(user[0], group, parts[2])
                : new SaslMessage.Unusable("the group in the user name must have 1 to 64 of a-z 0-9 . _ -");
    }
}
