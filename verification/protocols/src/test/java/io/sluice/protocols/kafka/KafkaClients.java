package io.sluice.protocols.kafka;

import io.sluice.benchmark.drivers.KafkaLogin;
import io.sluice.protocols.Account;
import io.sluice.protocols.NodeTls;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's clients for an {@link Account}. Further settings have the form {@code name=value}. Callers close clients. */
public final class KafkaClients {
    private KafkaClients() {}

    /** The addresses of all nodes and the login; all else is the client's default. */
    public static Properties properties(Account account, String... settings) {
        Properties all = new Properties();
        all.putAll(KafkaLogin.settings(bootstrap(account), account.name(), account.key()));
        return with(all, settings);
    }

    /** For the TLS port. In the cluster, that is behind {@code SharedNodes.BALANCER}. */
    public static Properties tlsProperties(Account account, String... settings) {
        return with(
                properties(
                        account,
                        "bootstrap.servers=" + account.node().address("kafkas"),
                        "security.protocol=SASL_SSL",
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + NodeTls.CA_FILE),
                settings);
    }

    /** The setting for another user or key. */
    public static String login(String user, String password) {
        return "sasl.jaas.config=" + KafkaLogin.jaasConfig(user, password);
    }

    public static String bootstrap(Account account) {
        return account.cluster().nodes().stream()
                .map(node -> node.address("kafka"))
                .collect(Collectors.joining(","));
    }

    /** The addresses and the login for librdkafka, as {@code kcat -X} takes them. */
    public static List<String> librdkafka(Account account) {
        return List.of(
                "bootstrap.servers=" + bootstrap(account),
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=PLAIN",
                "sasl.username=" + account.name(),
                "sasl.password=" + account.key());
    }

    public static Admin admin(Account account, String... settings) {
        return Admin.create(properties(account, settings));
    }

    public static KafkaProducer<String, String> producer(Account account, String... settings) {
        return new KafkaProducer<>(properties(account, settings), new StringSerializer(), new StringSerializer());
    }

    public static KafkaConsumer<String, String> consumer(Account account, String... settings) {
        return new KafkaConsumer<>(properties(account, settings), new StringDeserializer(), new StringDeserializer());
    }

    private static Properties with(Properties all, String... settings) {
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            all.setProperty(parts[0], parts[1]);
        }
        return all;
    }
}
