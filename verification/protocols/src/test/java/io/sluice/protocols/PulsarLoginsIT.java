package io.sluice.protocols;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.impl.auth.AuthenticationBasic;
import org.apache.pulsar.client.impl.auth.AuthenticationTls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pulsar's Java client logs in by key, JWT and certificate. It checks the node's certificate and host name. */
@Timeout(240)
@ExtendWith(SharedNodes.class)
final class PulsarLoginsIT {
    private static ClientBuilder overTls(Account account, Authentication login) {
        return PulsarClient.builder()
                .serviceUrl("pulsar+ssl://" + account.node().address("pulsars"))
                .tlsTrustCertsFilePath(NodeTls.CA_FILE.toString())
                .enableTlsHostnameVerification(true)
                .authentication(login)
                .ioThreads(1);
    }

    private static void sendAndReceive(ClientBuilder builder) throws PulsarClientException {
        try (PulsarClient client = builder.build()) {
            Consumer<String> consumer = client.newConsumer(Schema.STRING)
                    .topic("orders")
                    .subscriptionName(Long.toString(System.nanoTime()))
                    .subscribe();
            client.newProducer(Schema.STRING).topic("orders").create().send("hello");
            assertThat(consumer.receive(30, SECONDS).getValue()).isEqualTo("hello");
        }
    }

    private static void assertRefused(ClientBuilder builder) {
        assertThatThrownBy(() -> sendAndReceive(builder))
                .isInstanceOf(PulsarClientException.AuthenticationException.class);
    }

    private static Authentication basic(String user, String password) {
        AuthenticationBasic basic = new AuthenticationBasic();
        basic.configure(JsonObject.of("userId", user, "password", password).encode());
        return basic;
    }

    private static Authentication showing(X509Bundle certificate) {
        return new AuthenticationTls(
                NodeTls.write(certificate.getCertificatePEM()).toString(),
                NodeTls.write(certificate.getPrivateKeyPEM()).toString());
    }

    @Test
    void aKeyWorksAsATokenAndAsAPassword(Account account) throws Exception {
        String key = account.newKey("all", "publish:*/*", "consume:*/*", "manage:*/*");

        sendAndReceive(overTls(account, AuthenticationFactory.token(account.name() + ":" + key)));
        sendAndReceive(overTls(account, basic(account.name(), key)));
        assertRefused(overTls(account, basic(account.name(), "wrong")));
    }

    @Test
    void aCertificateWorksIfTheTenantTrustsItsAuthority(Account account) throws Exception {
        sendAndReceive(overTls(account, showing(TenantAuthority.of(account).certificate("app"))));
        assertRefused(overTls(account, showing(new TenantAuthority(account.name()).certificate("app"))));
    }

    @Test
    void aJwtNeedsNoPrefixIfItsAudienceNamesTheTenant(Account account) throws Exception {
        TenantAuthority authority = new TenantAuthority("sluice-" + account.name());
        Eventually.gets(() -> account.admin("PUT", "/logins", authority.logins()));
        String jwt = authority.token("app", 600);

        sendAndReceive(overTls(account, AuthenticationFactory.token(jwt)));
        sendAndReceive(overTls(account, AuthenticationFactory.token(account.name() + ":" + jwt)));
        assertRefused(overTls(account, AuthenticationFactory.token(authority.token("stranger", 600))));
    }
}
