package io.sluice.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The protocols of other brokers that have ports of their own. Each constant declares a protocol's name, usual ports
 * and settings; the node and the commands derive their lists from the constants (ADR 0260).
 *
 * <p>Adapters without such ports, such as the one for SQS, have no constant. The two versions of AMQP share one.
 *
 * <p>Invariants: the order is that of the {@code ready} line, so a new constant goes last. Immutable.
 */
public enum BrokerProtocol {
    AMQP("AMQP", /* usualPort= */ 5672, /* usualTlsPort= */ 5671, SluiceConfig::amqp),
    MQTT("MQTT", /* usualPort= */ 1883, /* usualTlsPort= */ 8883, SluiceConfig::mqtt),
    KAFKA("Kafka", /* usualPort= */ 9092, /* usualTlsPort= */ 9093, SluiceConfig::kafka),
    ROCKETMQ("RocketMQ", /* usualPort= */ 9876, /* usualTlsPort= */ 9877, SluiceConfig::rocketmq),
    PULSAR("Pulsar", /* usualPort= */ 6650, /* usualTlsPort= */ 6651, SluiceConfig::pulsar);

    private final String title;
    private final int usualPort;
    private final int usualTlsPort;

    @SuppressWarnings("ImmutableEnumChecker") // The accessor of a record has no state.
    private final Function<SluiceConfig, PortSettings> accessor;

    BrokerProtocol(String title, int usualPort, int usualTlsPort, Function<SluiceConfig, PortSettings> accessor) {
        this.title = title;
        this.usualPort = usualPort;
        this.usualTlsPort = usualTlsPort;
        this.accessor = accessor;
    }

    /** Returns the {@link #scheme} and the {@link #tlsScheme} of each protocol. */
    public static List<String> allSchemes() {
        return Arrays.stream(values())
                .flatMap(protocol -> Stream.of(protocol.scheme(), protocol.tlsScheme()))
                .toList();
    }

    /**
     * Returns the constant's name in lower case, such as {@code mqtt}. It names the section of the settings, and the
     * port without TLS in the {@code ready} line, the admin API and the Helm chart.
     */
    public String scheme() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of the port with TLS, such as {@code mqtts}. */
    public String tlsScheme() {
        return scheme() + "s";
    }

    /** Returns the flag that sets the port without TLS, such as {@code --mqtt-port}. */
    public String portFlag() {
        return "--" + scheme() + "-port";
    }

    /** Returns the protocol's name in help texts. */
    public String title() {
        return title;
    }

    /** Returns the port that clients expect without TLS. It is no default: a node's ports are off until set. */
    public int usualPort() {
        return usualPort;
    }

    /** Returns the port that clients expect with TLS. */
    public int usualTlsPort() {
        return usualTlsPort;
    }

    /** Returns this protocol's section of a node's settings. */
    public PortSettings settings(SluiceConfig config) {
        return accessor.apply(config);
    }
}
