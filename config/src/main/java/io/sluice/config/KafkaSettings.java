package io.sluice.config;

/** The settings for clients of Kafka. Immutable. */
public record KafkaSettings(
        @Setting(
                value = "off",
                pattern = "off|\\d{1,5}",
                doc = "port for the Kafka protocol without TLS, usually 9092; 0 for any free port, off for none")
        String port,

        @Setting(
                value = "off",
                pattern = "off|\\d{1,5}",
                doc = "port for the Kafka protocol with gateway.tls, usually 9093")
        String tlsPort,

        @Setting(
                value = "",
                doc = "HOST or HOST:PORT at which clients reach this node's kafka.port; empty for"
                        + " gateway.advertisedHost. Behind a load balancer, give all nodes the load balancer's address")
        String advertisedAddress,

        @Setting(value = "", doc = "like kafka.advertisedAddress, but for kafka.tlsPort")
        String tlsAdvertisedAddress)
        implements AdvertisedSettings {}
