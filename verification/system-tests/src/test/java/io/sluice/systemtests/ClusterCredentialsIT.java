package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Under confirmed publishes, a cluster with TLS upgrades, and then changes its credentials without a restart. */
@Timeout(900)
class ClusterCredentialsIT {
    private static final int MESSAGES = 200;
    private static final List<Integer> ALL = List.of(0, 1, 2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private TestCluster cluster;
    private NodeCertificates files;
    private Load load;

    @Test
    void anUpgradeANewCaANewTokenAndARevocationLoseNoMessage() throws Exception {
        files = NodeCertificates.make(dir.resolve("first"));
        int format = OldRelease.testedFormat();
        // At format 5, the grid has no TLS yet.
        String[] flags = Stream.concat(Stream.of(files.flags()), Stream.of("--cluster-hold-format-version=5"))
                .toArray(String[]::new);
        LocalCluster nodes = OldRelease.ofFormat(format).embed(TestCluster.SIZE, dir.resolve("data"), flags);
        try (TestCluster started = new TestCluster(nodes);
                Load running = Load.of(started, "shop")) {
            cluster = started;
            load = running.consumeOn(1).produceOn(0).passes(MESSAGES);
            Path tokens = Files.writeString(dir.resolve("tokens"), nodes.node(0).adminToken());
            upgrade(tokens);
            List<LocalNode> upgraded = nodes.nodes();
            NodeCertificates second = changeTheCa();
            changeTheToken(tokens);
            revokeTheThirdNode(second);
            load.finish("changes of credentials");
            assertThat(upgraded).allMatch(LocalNode::alive);
        }
    }

    private void upgrade(Path tokens) throws Exception {
        for (int node : ALL) {
            assertThat(cluster.local().stop(node)).isZero();
            cluster.local()
                    .start(node, spec -> OldRelease.present(spec).withFlags(List.of("--admin-token-file=" + tokens)));
            cluster.awaitServing(node);
            load.passes(MESSAGES);
            awaitGrid(node, 3);
            if (node == 0) {
                assertThat(certificate(0, 0).getBoolean("gridTls")).isFalse();
                assertThatThrownBy(() -> revoke("0".repeat(64), "")).hasMessageContaining("format version");
            }
        }
        cluster.admin(0, "POST", "/v1/version/raise", "");
        ALL.forEach(node -> awaitCertificate(0, node, shown -> shown.getBoolean("gridTls")));
        load.passes(MESSAGES);
        ALL.forEach(node -> awaitGrid(node, 3));
    }

    /** The manual's three steps. */
    private NodeCertificates changeTheCa() throws Exception {
        NodeCertificates second = NodeCertificates.make(dir.resolve("second"));
        String newCa = Files.readString(second.authority());
        Files.writeString(files.authority(), Files.readString(files.authority()) + newCa);
        ALL.forEach(node -> awaitCertificate(0, node, shown -> shown.getInteger("caCount") == 2));
        for (int node : ALL) {
            String before = certificate(0, node).getString("fingerprint");
            files.take(node, second);
            awaitCertificate(0, node, shown -> !shown.getString("fingerprint").equals(before));
            load.passes(MESSAGES);
        }
        Files.writeString(files.authority(), newCa);
        ALL.forEach(node -> awaitCertificate(0, node, shown -> shown.getInteger("caCount") == 1));
        load.passes(MESSAGES);
        ALL.forEach(node -> awaitGrid(node, 3));
        return second;
    }

    private void changeTheToken(Path tokens) throws IOException {
        String next = "the-next-token-of-this-test";
        Files.writeString(tokens, cluster.node(0).adminToken() + "\n" + next);
        awaitTokensOfEachNode(2);
        for (int node : ALL) {
            Files.writeString(cluster.node(node).data().resolve("admin.token"), next);
        }
        Files.writeString(tokens, next);
        awaitTokensOfEachNode(1);
        load.passes(MESSAGES);
    }

    private void awaitTokensOfEachNode(int count) {
        Eventually.holds(
                () -> view(0).getJsonArray("adminTokens").size() == count * ALL.size(),
                () -> "not " + count + " tokens on each node: " + view(0));
    }

    private void revokeTheThirdNode(NodeCertificates second) throws Exception {
        String stolen = certificate(0, 2).getString("fingerprint");
        assertThatThrownBy(() -> revoke(stolen, "")).hasMessageContaining("node n3 uses this key");
        assertThatThrownBy(() -> revoke("n3", "?force=true")).hasMessageContaining("64 hex digits");
        assertThat(Answers.sluice(
                        cluster.node(0), "node revoke-certificate --dry-run --force --file " + files.certificate(2)))
                .contains(stolen);
        assertThat(view(0).containsKey("revokedCertificates")).isFalse();
        cluster.admin(0, "POST", "/v1/cluster/revoked-certificates?force=true", body(stolen));

        awaitLog(0, "Raft connection with node n3 refused: its certificate is revoked");
        awaitLog(0, "bus connection with a caller refused: its certificate is revoked");
        awaitGrid(0, 2);
        Eventually.holds(() -> !isAlive(2), () -> "n3 still reports on the event bus");
        load.passes(MESSAGES);
        assertThat(view(0).getJsonArray("revokedCertificates")).containsExactly(stolen);
        assertThat(Answers.get(cluster.node(0), "/v1/audit").encode()).contains("revoke certificate", stolen);
        assertThat(cluster.node(1).data().resolve("peer-trust"))
                .content()
                .isEqualTo("grid TLS_FOR_GOOD\nrevoked " + stolen + "\n");

        second.issue(2);
        files.take(2, second);
        awaitCertificate(0, 2, shown -> !shown.getString("fingerprint").equals(stolen));
        awaitCertificate(0, 2, shown -> shown.getInteger("revokedCount") == 1);
        cluster.awaitServing(2);
        ALL.forEach(node -> awaitGrid(node, 3));
        load.passes(MESSAGES);
    }

    private void revoke(String fingerprint, String query) throws IOException {
        cluster.node(0).admin("POST", "/v1/cluster/revoked-certificates" + query, body(fingerprint));
    }

    private static String body(String fingerprint) {
        return JsonObject.of("fingerprint", fingerprint).encode();
    }

    private JsonObject view(int through) {
        return Answers.get(cluster.node(through), "/v1/cluster");
    }

    private boolean isAlive(int node) {
        return view(0).getJsonArray("nodes").getJsonObject(node).getBoolean("alive");
    }

    /** Null while that node has reported none. */
    private JsonObject certificate(int through, int node) {
        return view(through).getJsonArray("certificates", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .filter(shown -> shown.getString("node").equals("n" + (node + 1)))
                .findFirst()
                .orElse(null);
    }

    private void awaitCertificate(int through, int node, Predicate<JsonObject> wanted) {
        Eventually.holds(
                () -> {
                    JsonObject shown = certificate(through, node);
                    return shown != null && wanted.test(shown);
                },
                () -> "node " + node + " shows " + certificate(through, node));
    }

    private void awaitGrid(int node, int members) {
        GridSplitIT.awaitMembers(cluster.node(node), members);
    }

    private void awaitLog(int node, String words) {
        Path log = cluster.node(node).logFile();
        Eventually.holds(() -> Files.readString(log).contains(words), () -> log + " lacks: " + words);
    }
}
