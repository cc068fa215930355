package io.sluice.app.start;

import io.sluice.config.SluiceConfig;
import io.sluice.gateway.spi.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where clients of AMQP, MQTT and Kafka connect. A protocol whose ports are all off has no endpoints. Immutable. */
public record AdapterPorts(SluiceConfig config) {
    /** The ports by their URL schemes. */
    public static final List<String> NAMES = List.of("amqp", "amqps", "mqtt", "mqtts", "kafka", "kafkas");

    /** "AMQP", a byte that names the layer, and the version 1.0.0. */
    private static final long AMQP_1_HEADER = 0x414D5150_00_010000L;

    private static final long LAYER_BITS = 0xFF_000000L;

    /** It also gets the clients with an unknown header, and tells them its own. */
    public List<Endpoint> amqp091() {
        return ports("amqp", config.amqp().port(), config.amqp().tlsPort(), header -> !isAmqp1(header));
    }

    public List<Endpoint> amqp1() {
        return withWebSocket(
                "amqp", ports("amqp", config.amqp().port(), config.amqp().tlsPort(), AdapterPorts::isAmqp1));
    }

    public List<Endpoint> mqtt() {
        return withWebSocket(
                "mqtt", ports("mqtt", config.mqtt().port(), config.mqtt().tlsPort(), header -> true));
    }

    public List<Endpoint> kafka() {
        return ports("kafka", config.kafka().port(), config.kafka().tlsPort(), header -> true);
    }

    /** The settings of the optional ports that are on, each followed by a comma, for messages. */
    public String describe() {
        return Stream.of(
                        "format0.port " + config.format0().port(),
                        "amqp.port " + config.amqp().port(),
                        "amqp.tlsPort " + config.amqp().tlsPort(),
                        "mqtt.port " + config.mqtt().port(),
                        "mqtt.tlsPort " + config.mqtt().tlsPort(),
                        "kafka.port " + config.kafka().port(),
                        "kafka.tlsPort " + config.kafka().tlsPort())
                .filter(setting -> !setting.endsWith(" off"))
                .map(setting -> setting + ", ")
                .collect(Collectors.joining());
    }

    private static boolean isAmqp1(long header) {
        return (header & ~LAYER_BITS) == AMQP_1_HEADER;
    }

    private static List<Endpoint> ports(String name, String plain, String tls, LongPredicate header) {
        List<Endpoint> ports = new ArrayList<>();
        SluiceConfig.portNumber(plain).ifPresent(port -> ports.add(new Endpoint.NamedPort(name, port, false, header)));
        SluiceConfig.portNumber(tls)
                .ifPresent(port -> ports.add(new Endpoint.NamedPort(name + "s", port, true, header)));
        return ports;
    }

    private static List<Endpoint> withWebSocket(String subprotocol, List<Endpoint> ports) {
        if (!ports.isEmpty()) {
            ports.add(new Endpoint.WebSocket(Endpoint.WebSocket.ANY_PATH, subprotocol, false));
        }
        return ports;
    }
}
