package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.tls.TestCertificates;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.local.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of the three members of a grid, on loopback: which connections the event bus accepts. */
final class BusTlsIT {
    private static final String HOST = SecuredMember.HOST;
    private static final int MEMBERS = 3;

    @TempDir
    Path folder;

    private final List<SecuredMember> members = new ArrayList<>();
    private List<Integer> ports = List.of();
    private TestCertificates ours;

    @BeforeEach
    void findPorts() throws Exception {
        ports = FreePorts.choose(2 * MEMBERS);
        ours = TestCertificates.authority(folder.resolve("ours"));
    }

    @AfterEach
    void leave() throws Exception {
        for (SecuredMember member : members) {
            member.close();
        }
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private Vertx join(int index, ClusterTlsSettings tls) throws Exception {
        SecuredMember member = new SecuredMember(index, ports, tls, folder, 0);
        members.add(member);
        return member.vertx();
    }

    private Vertx joinFirst() throws Exception {
        Vertx first = join(0, ours.issue("n1"));
        get(first.eventBus()
                .consumer("asked@n1", message -> message.reply("answer"))
                .completion());
        return first;
    }

    private static Future<String> ask(Vertx vertx, long timeoutMs) {
        return vertx.eventBus()
                .<String>request("asked@n1", "question", new DeliveryOptions().setSendTimeout(timeoutMs))
                .map(message -> message.body());
    }

    @Test
    void membersWithCertificatesOfOneAuthorityTalk() throws Exception {
        joinFirst();
        Vertx second = join(1, ours.issue("n2"));
        assertThat(get(ask(second, 60_000))).isEqualTo("answer");
    }

    @Test
    void aNodeWithoutOurCertificateGetsNothingFromTheBus() throws Exception {
        Vertx first = joinFirst();
        Vertx stranger =
                join(1, TestCertificates.authority(folder.resolve("other")).issue("n2"));
        get(stranger.eventBus()
                .consumer("bait@n2", message -> message.reply("caught"))
                .completion());
        // Both run into their time-out, so at the same time.
        Future<String> asked = ask(stranger, 5_000);
        Future<?> told = first.eventBus().request("bait@n2", "secret", new DeliveryOptions().setSendTimeout(5_000));
        assertThatThrownBy(() -> get(asked)).isInstanceOf(ExecutionException.class);
        assertThatThrownBy(() -> get(told)).isInstanceOf(ExecutionException.class);
    }

    @Test
    void aCallerWithoutACertificateOrWithoutTlsIsClosed() throws Exception {
        Vertx first = joinFirst();
        SSLContext anyone = SSLContext.getInstance("TLS");
        anyone.init(null, new TrustManager[] {new TrustsAll()}, null);
        try (SSLSocket socket = (SSLSocket) anyone.getSocketFactory().createSocket(HOST, ports.get(0))) {
            assertEnds(socket);
        }
        try (Socket plain = new Socket(HOST, ports.get(0))) {
            assertEnds(plain);
        }
        assertThat(get(ask(first, 60_000))).isEqualTo("answer");
    }

    /** A length of 2 GB, as the bus' own messages begin, then nothing that could be an answer. */
    private static void assertEnds(Socket socket) throws Exception {
        socket.setSoTimeout(30_000);
        try {
            socket.getOutputStream().write(new byte[] {0x7f, -1, -1, -1, 1, 2, 3});
            int last;
            do {
                last = socket.getInputStream().read();
            } while (last >= 0);
        } catch (java.net.SocketTimeoutException open) {
            throw new AssertionError("still open", open);
        } catch (IOException refused) {
            assertThat(refused).hasMessageMatching("(?i).*(certificate|reset|broken pipe|closed|abort).*");
        }
    }

    /** For a client that accepts any server certificate. */
    private static final class TrustsAll implements javax.net.ssl.X509TrustManager {
        @Override
        public void checkClientTrusted(java.security.cert.X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(java.security.cert.X509Certificate[] chain, String type) {}

        @Override
        public java.security.cert.X509Certificate[] getAcceptedIssuers() {
            return new java.security.cert.X509Certificate[0];
        }
    }
}
