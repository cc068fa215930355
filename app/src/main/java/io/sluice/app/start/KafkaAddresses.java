package io.sluice.app.start;

import io.sluice.config.SluiceConfig;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;

/** The {@code host:port} that Kafka's clients are told for each port of a node; empty if it is closed. Immutable. */
public record KafkaAddresses(String plain, String tls) {
    public static final KafkaAddresses NONE = new KafkaAddresses("", "");

    /** @param namedPorts the bound port of a name; 0 until it is known */
    public static KafkaAddresses of(SluiceConfig config, ToIntFunction<String> namedPorts) {
        String host = Endpoints.toldHost(config.gateway());
        return new KafkaAddresses(
                address(
                        config.kafka().port(),
                        namedPorts.applyAsInt("kafka"),
                        config.kafka().advertisedAddress(),
                        host),
                address(
                        config.kafka().tlsPort(),
                        namedPorts.applyAsInt("kafkas"),
                        config.kafka().tlsAdvertisedAddress(),
                        host));
    }

    /** Whether other machines can connect, but are then told a loopback address that nobody has set. */
    public static boolean areGuessed(SluiceConfig config) {
        KafkaAddresses told = of(config, name -> 0);
        return config.gateway().advertisedHost().isEmpty()
                && Endpoints.isAny(config.gateway().host())
                && ((!told.plain.isEmpty() && config.kafka().advertisedAddress().isEmpty())
                        || (!told.tls.isEmpty()
                                && config.kafka().tlsAdvertisedAddress().isEmpty()));
    }

    private static String address(String setting, int boundPort, String advertised, String host) {
        OptionalInt configured = SluiceConfig.portNumber(setting);
        if (configured.isEmpty()) {
            return "";
        }
        int port = boundPort == 0 ? configured.getAsInt() : boundPort;
        if (advertised.isEmpty()) {
            return Endpoints.address(host, port);
        }
        return advertised.matches(".*:\\d+") ? advertised : advertised + ":" + port;
    }
}
