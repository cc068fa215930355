package io.sluice.config;

/** The settings for clients of RocketMQ. Immutable. */
public record RocketmqSettings(
        @Setting(
                value = "off",
                pattern = "off|\\d{1,5}",
                doc = "port for the RocketMQ protocol without TLS, usually 9876; 0 for any free port, off for none")
        String port,

        @Setting(
                value = "off",
                pattern = "off|\\d{1,5}",
                doc = "port for the RocketMQ protocol with gateway.tls, usually 9877")
        String tlsPort,

        @Setting(
                value = "",
                doc = "HOST or HOST:PORT at which clients reach this node's rocketmq.port; empty for"
                        + " gateway.advertisedHost. Behind a load balancer, give all nodes the load balancer's address")
        String advertisedAddress,

        @Setting(value = "", doc = "like rocketmq.advertisedAddress, but for rocketmq.tlsPort")
        String tlsAdvertisedAddress)
        implements AdvertisedSettings {}
