package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.sluice.protocols.kafka.KafkaClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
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
                .hasMessageContaining("[PLAIN]");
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
        Account.eventually(() -> {
            try (Admin admin = KafkaClients.admin(
                    account, KafkaClients.login(account.name(), authority.token("app", seconds.incrementAndGet())))) {
                while (admin.metrics().values().stream()
                        .noneMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total")
                                && (Double) metric.metricValue() > 0)) {
                    admin.listTopics().names().get();
                }
                return true;
            }
        });
    }

    @Test
    void aClientOverTheQuotaOfConnectionsWaitsForItsPlace(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"free\"}");
        for (int i = 0; i < 10; i++) {
            clients.kafka(account);
        }
        try (Admin admin = KafkaClients.admin(account)) {
            KafkaFuture<Set<String>> topics = admin.listTopics().names();
            Account.eventually(
                    () -> account.admin("GET", "/events", "").encode().contains("a login was put off"));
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
