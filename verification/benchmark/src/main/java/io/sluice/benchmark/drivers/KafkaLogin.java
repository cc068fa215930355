package io.sluice.benchmark.drivers;

import java.util.Map;

/** Creates the settings with which Kafka's Java clients and tools log in with SASL PLAIN. */
public final class KafkaLogin {
    private KafkaLogin() {}

    /** Returns the settings for a port without TLS. The addresses in {@code servers} are separated by commas. */
    public static Map<String, String> settings(String servers, String user, String password) {
        return Map.of(
                "bootstrap.servers",
                servers,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                jaasConfig(user, password));
    }

    /** Returns the value of the setting {@code sasl.jaas.config}. */
    public static String jaasConfig(String user, String password) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required"
                + " username=\"%s\" password=\"%s\";".formatted(user, password);
    }
}
