package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.AMQChannel;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.ExternalMechanism;
import com.rabbitmq.client.impl.LongStringHelper;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Clients of other brokers log in by JWT and by certificate. */
@Timeout(240)
@ExtendWith(SharedNodes.class)
final class LoginsIT {
    @Test
    void aConnectionEndsWhenItsTokenExpires(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        // On a slow machine a token may expire before it arrives.
        AtomicInteger seconds = new AtomicInteger(1);
        Connection connection =
                Eventually.gets(() -> rabbit(account, authority.token("app", seconds.incrementAndGet()), 0)
                        .newConnection());

        assertThat(endOf(connection)).contains("expired");
    }

    @Test
    void aConnectionLastsAsLongAsItsUpdatedSecret(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        AtomicInteger seconds = new AtomicInteger(1);
        List<Connection> both = Eventually.gets(() -> {
            ConnectionFactory brief = rabbit(account, authority.token("app", seconds.incrementAndGet()), 0);
            Connection renewed = brief.newConnection();
            updateSecret(renewed, authority.token("app", 600));
            return List.of(renewed, brief.newConnection());
        });

        assertThat(endOf(both.get(1))).contains("expired");
        sendsAndReceives(both.get(0));
        revoke(account, "sub=app");
        assertThat(endOf(both.get(0))).contains("revoked");
    }

    @Test
    void anUpdatedSecretMustBeValidAndOfTheSameLogin(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        for (String wrong : List.of(
                "",
                account.key(),
                authority.token("app-2", 600),
                authority.token("app", -600),
                new TenantAuthority(account.name()).token("app", 600))) {
            Connection connection =
                    rabbit(account, authority.token("app", 600), 0).newConnection();

            assertThatThrownBy(() -> updateSecret(connection, wrong)).isInstanceOf(IOException.class);
            assertThat(endOf(connection)).contains("reply-code=530", "the new secret is refused");
        }
    }

    @Test
    void aConnectionOutlivesTheFirstSecretOfItsRotatedKey(Account account) throws Exception {
        Connection stale = rabbit(account, account.key(), 0).newConnection();
        try (Connection renewed = rabbit(account, account.key(), 0).newConnection()) {
            JsonObject rotated = account.admin("POST", "/keys/test/rotate", "{}");
            updateSecret(renewed, rotated.getString("key"));
            account.admin("DELETE", "/keys/test/secrets/old", "");

            assertThat(endOf(stale)).contains("reply-code=320");
            sendsAndReceives(renewed);
        }
    }

    /** The client sends this method only from a timer, and has no public access to channel 0. */
    private static void updateSecret(Connection connection, String secret) throws Exception {
        Field zero = AMQConnection.class.getDeclaredField("_channel0");
        zero.setAccessible(true);
        ((AMQChannel) zero.get(connection))
                .exnWrappingRpc(new AMQImpl.Connection.UpdateSecret(LongStringHelper.asLongString(secret), "renewal"));
    }

    @Test
    void aCertificateNamesItsTenantAndIsRevokedByItsSerial(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        X509Bundle stolen = authority.certificate("app-1", new CertificateBuilder().serial(BigInteger.valueOf(0xA1F)));
        Connection thief = external(account, stolen);
        try (Connection other = external(account, authority.certificate("app-2"))) {
            assertThat(account.admin("GET", "/connections", "").encode()).contains("login:certificate (app-1)");

            revoke(account, "serial=0A:1F");

            assertThat(endOf(thief)).contains("revoked");
            sendsAndReceives(other);
        }
        Instant past = Instant.now().minusSeconds(600);
        for (X509Bundle wrong : List.of(
                stolen,
                authority.certificate("guest"),
                authority.certificate("app", new CertificateBuilder().notAfter(past)),
                authority.certificate("app", new CertificateBuilder().addExtendedKeyUsageServerAuth()),
                new TenantAuthority(account.name()).certificate("app"))) {
            assertThatThrownBy(() -> external(account, wrong)).isInstanceOf(AuthenticationFailureException.class);
        }
    }

    @Test
    void aRenewedAuthorityKeepsItsClientsUntilItExpires(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        X509Bundle certificate = authority.certificate("app");
        Connection kept = external(account, certificate);
        Connection witness = external(account, authority.certificate("app-2"));
        String both = authority.renewed(Instant.now().minusSeconds(600))
                + authority.renewed(Instant.now().plusSeconds(3_600));
        JsonObject logins = new JsonObject(authority.logins()).put("revoked", List.of("cn=app-2"));

        account.admin("PUT", "/logins", logins.put("ca", both).encode());

        assertThat(endOf(witness)).contains("revoked");
        for (int i = 0; i < 8; i++) {
            external(account, certificate).close();
        }
        sendsAndReceives(kept);
        account.admin(
                "PUT",
                "/logins",
                logins.put("ca", authority.renewed(Instant.now().plusSeconds(3)))
                        .encode());
        assertThat(endOf(kept)).contains("authority expired");
    }

    @Test
    void externalTakesFillersButNotTheNameOfAnotherTenant(Account account) throws Exception {
        ConnectionFactory factory = rabbit(account, "", 0);
        factory.setPort(account.port("amqps"));
        factory.useSslProtocol(
                TenantAuthority.showing(TenantAuthority.of(account).certificate("app")));
        factory.setSaslConfig(offered -> new ExternalMechanism() {
            @Override
            public LongString handleChallenge(LongString challenge, String user, String password) {
                return LongStringHelper.asLongString(user);
            }
        });
        for (String response : List.of("\0", "\0*\0*", ".", "=", "CN=app", account.name() + "/shop")) {
            factory.setUsername(response);
            factory.newConnection().close();
        }
        factory.setUsername("other");
        assertThatThrownBy(factory::newConnection).isInstanceOf(AuthenticationFailureException.class);
    }

    @Test
    void devicesOfOneRuleShareTheirProducerAndEndOneByOne(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        List<Mqtt5BlockingClient> devices = new ArrayList<>();
        try {
            // Sharing begins at a number of clients on one event loop, and machines differ in their loops.
            do {
                Mqtt5BlockingClient device = Mqtt5Client.builder()
                        .serverHost(Account.HOST)
                        .serverPort(account.port("mqtt"))
                        .buildBlocking();
                byte[] token = authority.token("app-" + devices.size(), 600).getBytes(StandardCharsets.UTF_8);
                device.connectWith()
                        .simpleAuth()
                        .username(account.name())
                        .password(token)
                        .applySimpleAuth()
                        .send();
                devices.add(device);
                publishes(device);
            } while (!account.admin("GET", "/connections?find=shared", "")
                    .encode()
                    .contains("shared producers"));

            revoke(account, "sub=app-0");

            Eventually.gets(() -> !devices.get(0).getState().isConnected());
            publishes(devices.get(devices.size() - 1));
        } finally {
            devices.stream().filter(device -> device.getState().isConnected()).forEach(Mqtt5BlockingClient::disconnect);
        }
    }

    @Test
    void deviceNeedsNothingButItsCertificate(Account account) throws Exception {
        X509Bundle own = TenantAuthority.of(account).certificate("app");
        Mqtt5BlockingClient device = Mqtt5Client.builder()
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtts"))
                .sslConfig()
                .keyManagerFactory(own.toKeyManagerFactory())
                .trustManagerFactory(NodeTls.trust())
                .applySslConfig()
                .buildBlocking();
        device.connect();
        publishes(device);

        account.admin("PUT", "/logins", new TenantAuthority(account.name()).logins());

        Eventually.gets(() -> !device.getState().isConnected());
    }

    private static void publishes(Mqtt5BlockingClient device) {
        assertThat(device.publishWith()
                        .topic("readings")
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .send()
                        .getError())
                .isEmpty();
    }

    @Test
    void jmsTakesBothOnThePortsOfAmqp(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        account.admin("PUT", "/groups/jobs", "{\"queues\":[{\"name\":\"mail\"}]}");
        JmsConnectionFactory plain =
                new JmsConnectionFactory("amqp://" + account.node().address("amqp"));
        JmsConnectionFactory tls =
                new JmsConnectionFactory("amqps://" + account.node().address("amqps"));
        tls.setSslContext(TenantAuthority.showing(authority.certificate("app-2")));
        try (JMSContext byToken = plain.createContext(account.name(), authority.token("app-1", 600));
                JMSContext byCertificate = tls.createContext()) {
            byToken.createProducer().send(byToken.createQueue("jobs/mail"), "hello");
            var consumer = byCertificate.createConsumer(byCertificate.createQueue("jobs/mail"));
            assertThat(consumer.receiveBody(String.class, 60_000)).isEqualTo("hello");
            CompletableFuture<Exception> ended = new CompletableFuture<>();
            byCertificate.setExceptionListener(ended::complete);

            revoke(account, "cn=app-2");

            // A close fails if the client learns of the end only then.
            assertThat(ended.get(60, TimeUnit.SECONDS)).hasMessageContaining("revoked");
            Eventually.gets(
                    () -> !account.admin("GET", "/connections", "").encode().contains("app-2"));
        }
    }

    @Test
    @InCluster
    void loginsAndOperatorsHoldOnEveryNode(Account account) throws Exception {
        String token = TenantAuthority.of(account).token("app", 3_600);
        String wanted = JsonObject.of("name", account.name(), "role", "metrics").encode();
        String scraper = Eventually.gets(() -> {
            // An election may have lost the answer to an earlier attempt.
            deleteOperator(account);
            return new JsonObject(account.node().admin("POST", "/v1/operators", wanted)).getString("token");
        });
        Connection connection = Eventually.gets(() -> rabbit(account, token, 2).newConnection());
        Eventually.gets(() -> scrape(account.cluster().node(1), scraper) == 200);

        revoke(account, "sub=app");
        deleteOperator(account);

        assertThat(endOf(connection)).contains("revoked");
        Eventually.gets(() -> scrape(account.cluster().node(1), scraper) == 401);
    }

    private static void deleteOperator(Account account) {
        Eventually.gets(() -> {
            if (account.node().admin("GET", "/v1/operators", "").contains('"' + account.name() + '"')) {
                account.node().admin("DELETE", "/v1/operators/" + account.name(), "");
            }
            return true;
        });
    }

    private static int scrape(LocalNode node, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.http() + "/metrics"))
                .header("Authorization", "Bearer " + token)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static void revoke(Account account, String claim) {
        Eventually.gets(() -> account.admin(
                "POST", "/logins/revoke", JsonObject.of("claim", claim).encode()));
    }

    private static ConnectionFactory rabbit(Account account, String password, int node) {
        ConnectionFactory factory = RabbitLogin.factory(account.name(), password);
        factory.setHost(Account.HOST);
        factory.setPort(account.port("amqp", node));
        factory.setHandshakeTimeout(60_000);
        return factory;
    }

    private static Connection external(Account account, X509Bundle certificate) throws Exception {
        ConnectionFactory factory = rabbit(account, "", 0);
        factory.setPort(account.port("amqps"));
        factory.useSslProtocol(TenantAuthority.showing(certificate));
        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        return factory.newConnection();
    }

    private static void sendsAndReceives(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        channel.queueDeclare("jobs", true, false, false, null);
        channel.basicPublish("", "jobs", null, new byte[] {7});
        assertThat(Eventually.gets(() -> channel.basicGet("jobs", true)).getBody())
                .containsExactly(7);
    }

    private static String endOf(Connection connection) throws Exception {
        CompletableFuture<String> reason = new CompletableFuture<>();
        connection.addShutdownListener(cause -> reason.complete(cause.getMessage()));
        return reason.get(60, TimeUnit.SECONDS);
    }
}
