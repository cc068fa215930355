package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.sluice;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.protocol.FormatVersion;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build opens the backups, exports and definition files that {@link ReleaseArchivesIT} had releases write. */
@Timeout(300)
class ReleaseCopiesIT {
    @TempDir
    Path dir;

    static Stream<String> archives() throws IOException {
        return ReleaseDataIT.archives(".*-copies.zip");
    }

    private TestNode start() throws IOException {
        return TestNode.start(dir.resolve("new"), ReleaseDataIT.flags(FormatVersion.NEWEST));
    }

    @ParameterizedTest
    @MethodSource("archives")
    void restoresAnEncryptedBackupAndAddsToItsFolder(String archive) throws Exception {
        Path copies = ReleaseDataIT.unpack(archive, dir);
        String backups = copies.resolve("backups").toString();
        NodeProcess.Ended restored = NodeProcess.run(
                "restore",
                backups,
                dir.resolve("new").toString(),
                "--secret",
                copies.resolve("cluster.secret").toString());
        assertThat(restored.exitCode()).as(restored.err()).isZero();
        try (TestNode node = start()) {
            assertThat(Answers.get(node.local(), "/v1/encryption").getBoolean("enabled"))
                    .isTrue();
            Stored.checkAll(Stored.readNotes(copies), node.local());
            sluice(node.local(), "backup '" + backups + "'");
            sluice(node.local(), "backup '" + backups + "' --verify");
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void copiesStayWholeWhenAHoldOfExpiryRaisesTheirFormat(String archive) throws Exception {
        Path copies = ReleaseDataIT.unpack(archive, dir);
        NodeProcess.Ended restored = NodeProcess.run(
                "restore", copies + "/backups", dir + "/new", "--secret", copies + "/cluster.secret", "--hold-expiry");
        assertThat(restored.out()).as(restored.err()).contains("Expiry is held");
        try (TestNode node = start()) {
            Stored.checkAll(Stored.readNotes(copies), node.local());
            Stored tenant = Stored.readNotes(copies).get(0);
            sluice(node.local(), "tenant unprotect " + tenant.name());
            sluice(node.local(), "tenant delete --yes --purge " + tenant.name());
            sluice(
                    node.local(),
                    "tenant import --hold-expiry --file '" + copies.resolve(tenant.name() + ".sluice") + "'");
            tenant.checkImported(node.local());
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void importsExportedTenants(String archive) throws Exception {
        Path copies = ReleaseDataIT.unpack(archive, dir);
        // Signing keys work only under the same secret.
        Files.copy(
                copies.resolve("cluster.secret"),
                Files.createDirectory(dir.resolve("new")).resolve("cluster.secret"));
        List<Stored> tenants =
                Stored.readNotes(copies).stream().filter(Stored::isExported).toList();
        assertThat(tenants).isNotEmpty();
        try (TestNode node = start()) {
            for (Stored tenant : tenants) {
                sluice(node.local(), "tenant import --file '" + copies.resolve(tenant.name() + ".sluice") + "'");
                tenant.checkImported(node.local());
                tenant.checkByTaking(node.local());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void appliesDefinitionFiles(String archive) throws Exception {
        Path copies = ReleaseDataIT.unpack(archive, dir);
        Object released = Json.decodeValue(Files.readString(copies.resolve("definitions.json")));
        try (TestNode started = start()) {
            LocalNode node = started.local();
            for (String file : List.of("definitions.yaml", "definitions.json")) {
                sluice(node, "apply --prune --yes -f '" + copies.resolve(file) + "'");
                TestNode.awaitInForce(node, "placed");
                Answers.assertHolds(file, Json.decodeValue(sluice(node, "export --definitions --json")), released);
            }
        }
    }
}
