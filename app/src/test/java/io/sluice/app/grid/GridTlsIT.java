package io.sluice.app.grid;

import static io.sluice.app.grid.SecuredMember.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.sluice.app.folder.PeerTrustFile;
import io.sluice.app.tls.TestCertificates;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.local.FreePorts;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Which connections the grid accepts with TLS, and how it gets through changes of certificates. */
@Timeout(240)
final class GridTlsIT {
    private static final byte[] MEMBER_GREETING = "HZC".getBytes(StandardCharsets.US_ASCII);
    private static final int TLS_VERSION = FormatFeature.GRID_TLS.since();

    @TempDir
    Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private List<Integer> ports;
    private TestCertificates ours;
    private TestCertificates other;

    @BeforeEach
    void prepare() throws Exception {
        ports = FreePorts.choose(6);
        ours = TestCertificates.authority(folder.resolve("ours"));
        other = TestCertificates.authority(folder.resolve("other"));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private SecuredMember start(int index, ClusterTlsSettings tls, int heldVersion) throws Exception {
        SecuredMember member = new SecuredMember(index, ports, tls, folder, heldVersion);
        opened.add(member);
        AppenderBase<ILoggingEvent> lines = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                log.add(event.getFormattedMessage());
            }
        };
        lines.start();
        ((Logger) LoggerFactory.getLogger("io.sluice.app.tls")).addAppender(lines);
        return member;
    }

    private SecuredMember start(int index) throws Exception {
        return start(index, ours.issue("n" + (index + 1)), 0);
    }

    private boolean logged(String words) {
        return log.stream().anyMatch(line -> line.contains(words));
    }

    private Socket dial(SSLContext tls, int port) throws IOException {
        Socket socket =
                tls == null ? new Socket(HOST, port) : tls.getSocketFactory().createSocket(HOST, port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** Whether Hazelcast has seen the caller's bytes: it then greets back. */
    private static boolean isGreeted(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write(MEMBER_GREETING);
            // Netty needs five bytes to tell that they are no TLS.
            if (!(socket instanceof SSLSocket)) {
                socket.getOutputStream().write(new byte[2]);
            }
            return Arrays.equals(socket.getInputStream().readNBytes(3), MEMBER_GREETING);
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException refused) {
            return false;
        }
    }

    private static void assertEnds(Socket socket) throws IOException {
        try (socket) {
            socket.getInputStream().readAllBytes();
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException reset) {
            assertThat(reset).hasMessageMatching("(?i).*(reset|closed|alert).*");
        }
    }

    /** Repeats the call, since the log has one line a second. */
    private void assertRefused(SSLContext caller, String cause) throws Exception {
        Eventually.holds(cause + " in " + log, () -> {
            for (int port : ports.subList(0, 2)) {
                try (Socket socket = dial(caller, port)) {
                    assertThat(isGreeted(socket)).isFalse();
                }
            }
            return List.of("grid", "bus").stream()
                    .allMatch(port -> log.stream().anyMatch(line -> line.startsWith(port) && line.contains(cause)));
        });
    }

    @Test
    void strangersAreRefusedAndTheLogNamesTheCause() throws Exception {
        SecuredMember member = start(0);
        member.grid().getMap("probe").put("key", "value");
        assertRefused(null, "doesn't speak TLS");
        assertRefused(ours.caller(null), "presented no certificate");
        assertRefused(ours.caller(other.issue("n2")), "not issued by our CA");
        assertRefused(ours.caller(ours.issue("")), "names no node");
        assertRefused(ours.caller(ours.issue("n2", Duration.ofDays(-2), Duration.ofDays(-1))), "has expired");
        SSLContext node = ours.caller(ours.issue("n2"));
        try (SSLSocket old = (SSLSocket) dial(node, ports.get(1))) {
            old.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThat(isGreeted(old)).isFalse();
        }
        try (Socket socket = dial(node, ports.get(1))) {
            assertThat(isGreeted(socket)).isTrue();
        }
        assertThat(member.meters.scrape()).containsPattern("sluice_cluster_refused_total\\{port=\"grid\"} [1-9]");
        assertThat(member.grid().getMap("probe").get("key")).isEqualTo("value");
    }

    @Test
    void aCrowdOfSilentOrBrokenCallersKeepsNoNodeOut() throws Exception {
        start(0).grid();
        SSLContext node = ours.caller(ours.issue("n2"));
        List<Socket> crowd = new ArrayList<>();
        for (int port : ports.subList(0, 2)) {
            for (int i = 0; i < 400; i++) {
                crowd.add(dial(null, port));
            }
            try (SSLSocket socket = (SSLSocket) dial(node, port)) {
                socket.startHandshake();
            }
        }
        for (String port : List.of("bus", "grid")) {
            assertThat(log).anyMatch(line -> line.startsWith(port) && line.contains("too many connections"));
        }
        Random random = new Random(11);
        for (int i = 0; i < 100; i++) {
            byte[] record = new byte[1 + random.nextInt(4_000)];
            random.nextBytes(record);
            record[0] = 22;
            crowd.add(dial(null, ports.get(1)));
            crowd.get(crowd.size() - 1).getOutputStream().write(record);
        }
        try (Socket socket = dial(node, ports.get(1))) {
            assertThat(isGreeted(socket)).isTrue();
        }
        for (Socket stranger : crowd) {
            assertEnds(stranger);
        }
    }

    @Test
    void aRevokedKeyLosesItsConnectionsAndCannotResumeASession() throws Exception {
        SecuredMember member = start(0);
        member.grid();
        ClusterTlsSettings stolen = ours.issue("n2");
        SSLContext thief = ours.caller(stolen);
        Socket grid = dial(thief, ports.get(1));
        assertThat(isGreeted(grid)).isTrue();
        SSLSocket bus = (SSLSocket) dial(thief, ports.get(0));
        bus.startHandshake();

        member.revoked.add(TestCertificates.fingerprint(stolen));
        assertEnds(grid);
        assertEnds(bus);
        assertThat(logged("closing the connections with node n2: its certificate is revoked"))
                .isTrue();
        assertRefused(thief, "is revoked");
        Eventually.holds(
                "the revocation is stored",
                () -> PeerTrustFile.read(folder.resolve("n1")).revoked().size() == 1);
    }

    @Test
    void aMemberWhoseCertificateExpiresLeavesTheGridSoThatOthersCanJoin() throws Exception {
        SecuredMember expiring = start(0, ours.issue("n1", Duration.ofDays(-1), Duration.ofSeconds(15)), 0);
        expiring.grid();
        SecuredMember second = start(1);
        second.grid();
        Eventually.holds("the expiry", () -> logged("its certificate has expired"));
        SecuredMember third = start(2);
        Eventually.holds("a grid of the others", () -> third.gridSize() == 2 && second.gridSize() == 2);
        assertCallsPass(List.of(second.grid(), third.grid()));
    }

    @Test
    void aRefusedMemberDelaysNoStartAndJoinsOnceItHasOurCertificate() throws Exception {
        ClusterTlsSettings files = other.issue("n3");
        SecuredMember refused = start(2, files, 0);
        assertThat(refused.gridSize()).isEqualTo(1);
        SecuredMember first = start(0);
        SecuredMember second = start(1);
        Eventually.holds("two members", () -> first.gridSize() == 2 && second.gridSize() == 2);

        TestCertificates.replace(files, ours.issue("n3"));
        Eventually.holds("three members", () -> first.gridSize() == 3 && refused.gridSize() == 3);
        List<HazelcastInstance> members = List.of(first.grid(), second.grid(), refused.grid());
        // Hazelcast lists the new member before the merge has ended, and promises no consistent reads until then.
        Eventually.holds("the end of the merge", () -> members.stream().allMatch(GridTlsIT::isSettled));
        assertCallsPass(members);
    }

    private static boolean isSettled(HazelcastInstance member) {
        return member.getCluster().getMembers().size() == 3
                && member.getPartitionService().isClusterSafe();
    }

    /** Values of many TLS records, in every direction. */
    private static void assertCallsPass(List<HazelcastInstance> members) {
        byte[] value = new byte[300_000];
        new Random(3).nextBytes(value);
        for (int key = 0; key < 31; key++) {
            members.get(key % members.size()).getMap("probe").set(key, value);
            assertThat(members.get((key + 1) % members.size())
                            .<Integer, byte[]>getMap("probe")
                            .get(key))
                    .isEqualTo(value);
        }
    }

    @Test
    void aMemberWithoutTlsBelongsToTheGridUntilTheVersionIsInForce() throws Exception {
        SecuredMember first = start(0, ours.issue("n1"), TLS_VERSION - 1);
        first.grid();
        SecuredMember second = start(1, ours.issue("n2"), TLS_VERSION - 1);
        HazelcastInstance released = Hazelcast.newHazelcastInstance(
                Grid.hazelcast(SecuredMember.config(2, ports).cluster()));
        opened.add(released.getLifecycleService()::terminate);
        Eventually.holds("one grid", () -> first.gridSize() == 3 && second.gridSize() == 3);
        assertCallsPass(List.of(first.grid(), second.grid(), released));
        assertThat(PeerTrustFile.read(folder.resolve("n1")).plainGrid()).isTrue();
        Object identity = second.grid().getCluster().getLocalMember().getUuid();

        ClusterMap raised = ClusterMap.EMPTY
                .formed(List.of("n1", "n2"), 1, 1)
                .started("n1", TLS_VERSION, List.of())
                .started("n2", TLS_VERSION, List.of());
        first.map = raised;
        Eventually.holds(
                "the switch", () -> !PeerTrustFile.read(folder.resolve("n1")).plainGrid());
        try (Socket late = dial(null, ports.get(1))) {
            assertThat(isGreeted(late)).as("a node that has not switched yet").isTrue();
        }
        second.map = raised;
        Eventually.holds("the member without TLS is gone", () -> first.gridSize() == 2 && second.gridSize() == 2);
        assertThat(second.grid().getCluster().getLocalMember().getUuid()).isEqualTo(identity);
        assertThat(PeerTrustFile.read(folder.resolve("n1")).plainGrid()).isFalse();
        assertCallsPass(List.of(first.grid(), second.grid()));
    }

    @Test
    void renewalsCloseAllConnectionsAndLoseNoMember() throws Exception {
        List<SecuredMember> members = List.of(start(0), start(1), start(2));
        for (SecuredMember member : members) {
            Eventually.holds("one grid", () -> member.gridSize() == 3);
        }
        Object before = List.copyOf(members.get(0).grid().getCluster().getMembers());
        for (int round = 0; round < 4; round++) {
            log.clear();
            for (int i = 0; i < members.size(); i++) {
                ours.issue("n" + (i + 1));
                members.get(i).watch.reload();
            }
            Eventually.holds("a reconnect", () -> logged("again, with the new cluster.tls.cert"));
        }
        String kept = members.get(0).watch.status().fingerprint();
        Files.writeString(folder.resolve("ours/n1.key"), "half a file");
        members.get(0).watch.reload();
        assertThat(members.get(0).watch.status().fingerprint()).isEqualTo(kept);
        assertThat(logged("contains no PKCS#8 private key")).isTrue();

        // Each member has closed the connections to one peer, and may still close those to the other.
        Sleep.ms(4_000, "the last reconnect has no signal");
        assertCallsPass(List.of(
                members.get(0).grid(), members.get(1).grid(), members.get(2).grid()));
        assertThat(List.copyOf(members.get(0).grid().getCluster().getMembers())).isEqualTo(before);
    }

    @Test
    void theOutputThreadRestsWhileAPeerIsSilent() throws Exception {
        try (ServerSocket silent = new ServerSocket(SecuredMember.gridPort(ports, 1), 8, InetAddress.getByName(HOST))) {
            SecuredMember member = start(0);
            try (Socket dialled = silent.accept()) {
                dialled.setSoTimeout(30_000);
                dialled.getInputStream().read();
                long beforeNs = Grids.outputCpuNs();
                assertEnds(dialled);
                // The handshake times out after 5 s. A thread that spins takes a core for that time.
                assertThat(Duration.ofNanos(Grids.outputCpuNs() - beforeNs)).isLessThan(Duration.ofMillis(500));
            }
            assertThat(member.gridSize()).isEqualTo(1);
        }
    }
}
