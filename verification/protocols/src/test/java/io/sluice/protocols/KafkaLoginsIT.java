package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.pkitesting.X509Bundle;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's clients log in by key, JWT and certificate, and learn why they cannot. */
@Timeout(240)
@ExtendWith(SharedNodes.class)
final class KafkaLoginsIT {
    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    @Test
    void wrongSettingsFailAtOnce(Account account) {
        assertThatThrownBy(
                        () -> listTopics(KafkaClients.properties(account, KafkaClients.login(account.name(), "wrong"))))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining("tenant or key is not right");
        assertThatThrownBy(() -> listTopics(KafkaClients.properties(
                        account,
                        "sasl.mechanism=SCRAM-SHA-256",
                        KafkaClients.login("a", "b").replace("plain.Plain", "scram.Scram"))))
                .hasCauseInstanceOf(UnsupportedSaslMechanismException.class)
                .hasMessageContaining("[PLAIN, OAUTHBEARER]");
        assertThatThrownBy(() -> listTopics(
                        KafkaClients.tlsProperties(account, "bootstrap.servers=" + KafkaClients.bootstrap(account))))
                .hasCauseInstanceOf(SslAuthenticationException.class);
    }

    @Test
    void aCertificateWorksWithAndWithoutSasl(Account account) throws Exception {
        X509Bundle own = TenantAuthority.of(account).certificate("app");
        for (String way :
                List.of("security.protocol=SSL", KafkaClients.login(account.name() + "/shop", "certificate"))) {
            assertThat(listTopics(KafkaClients.tlsProperties(
                            account,
                            way,
                            "ssl.keystore.type=PEM",
                            "ssl.keystore.key=" + own.getPrivateKeyPEM(),
                            "ssl.keystore.certificate.chain=" + own.getCertificatePEM())))
                    .isEmpty();
        }
    }

    @Test
    void aClientLogsInAgainBeforeItsTokenExpires(Account account) throws Exception {
        TenantAuthority authority = TenantAuthority.of(account);
        // On a slow machine a token may expire before it is shown again.
        AtomicInteger seconds = new AtomicInteger(1);
        Eventually.gets(() -> {
            try (Admin admin = KafkaClients.admin(
                    account, KafkaClients.login(account.name(), authority.token("app", seconds.incrementAndGet())))) {
                while (metric(admin, "successful-reauthentication-total") == 0) {
                    admin.listTopics().names().get();
                    Sleep.ms(20, "the pace of the requests while the token expires");
                }
                return true;
            }
        });
    }

    @Test
    void aClientFetchesAndRenewsItsTokensUntilTheyAreRevoked(Account account) throws Exception {
        // On a slow machine a token may expire before its successor is fetched.
        AtomicInteger seconds = new AtomicInteger(2);
        try (TokenEndpoint endpoint = new TokenEndpoint(TenantAuthority.of(account), seconds::get)) {
            Eventually.gets(() -> {
                seconds.incrementAndGet();
                try (Admin admin = KafkaClients.admin(account, endpoint.settings(account.name(), "shop"))) {
                    admin.listTopics().names().get();
                    double connections = metric(admin, "connection-creation-total");
                    long expiredMs = System.currentTimeMillis() + 1_000L * seconds.get() + 1_200;
                    while (System.currentTimeMillis() < expiredMs) {
                        admin.listTopics().names().get();
                        Sleep.ms(20, "the pace of the requests while the token expires");
                    }
                    return metric(admin, "successful-reauthentication-total") > 0
                            && metric(admin, "connection-creation-total") == connections;
                }
            });
            seconds.set(600);
            try (Admin admin = KafkaClients.admin(account, endpoint.settings(account.name(), "shop"))) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
                assertThat(account.admin("GET", "/groups/shop/queues/orders", "")
                                .encode())
                        .contains("stream");
                JsonObject logins = new JsonObject(endpoint.authority.logins()).put("revoked", List.of("sub=app"));
                account.admin("PUT", "/logins", logins.encode());
                assertThat(Eventually.gets(() ->
                                catchThrowable(() -> admin.listTopics().names().get())))
                        .hasCauseInstanceOf(SaslAuthenticationException.class)
                        .hasMessageContaining("revoked by its claim sub");
            }
        }
    }

    private static double metric(Admin admin, String name) {
        return admin.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    @Test
    void aClientOverTheQuotaOfConnectionsWaitsForItsPlace(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"free\"}");
        for (int i = 0; i < 10; i++) {
            clients.kafka(account);
        }
        try (Admin admin = KafkaClients.admin(account)) {
            KafkaFuture<Set<String>> topics = admin.listTopics().names();
            Eventually.gets(() -> account.admin("GET", "/events", "").encode().contains("a login was postponed"));
            clients.closeAll();
            assertThat(topics.get()).isEmpty();
        }
    }

    @Test
    void hundredsLogInAtOnceAndEndWithTheirKey(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        List<KafkaSocket> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            all.add(clients.keep(new KafkaSocket(account)));
        }
        List<ApiMessage> steps = new ArrayList<>(KafkaSocket.login(account, account.key()));
        steps.add(new ApiVersionsRequestData());
        for (ApiMessage step : steps) {
            for (KafkaSocket socket : all) {
                socket.send(step);
            }
            for (KafkaSocket socket : all) {
                socket.awaitSuccess();
            }
        }
        assertThat(account.admin("GET", "/connections", "").encode()).contains("\"billing-7\"", "\"kafka\"");

        account.admin("DELETE", "/keys/test", "");
        for (KafkaSocket socket : all) {
            socket.awaitEnd();
        }
    }

    private static Set<String> listTopics(Properties settings) throws Exception {
        try (Admin admin = Admin.create(settings)) {
            return admin.listTopics().names().get();
        }
    }
}
