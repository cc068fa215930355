package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.TrustedPem;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.KeyFingerprint;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The nodes and what was done to them. */
@Command(
        name = "node",
        description = "Show, add and rebalance nodes and shards; revoke certificates; show the audit log.",
        subcommands = RebalanceCommand.class)
public final class ClusterNodeCommand extends CommandGroup {
    private static final int POLLS = 120;
    private static final long POLL_MS = 500;
    /** Enough for every node to have reported again, which it does once a second. */
    private static final int STOP_POLLS = 4;

    @Command(description = "Show the nodes with their versions, and the shards, leaders, replicas and certificates.")
    void status(@Mixin AdminOptions admin) {
        admin.printer().print(admin.api().get("/v1/cluster"));
    }

    @Command(
            name = "can-stop",
            description = "Succeed if the cluster can do without this node: all other nodes respond, and have its"
                    + " shards' data. Run it before each step of a rolling restart.")
    void canStop(@Mixin AdminOptions admin, @Parameters(paramLabel = "NODE") String node) throws InterruptedException {
        AdminApi api = admin.api();
        JsonNode first = api.get("/v1/cluster");
        StopCheck check = new StopCheck(node, first);
        if (!check.isMember(first)) {
            throw new CliException("the cluster has no node " + node + ": `node status` lists its nodes");
        }
        List<String> obstacles = check.obstacles(first);
        for (int poll = 0; !obstacles.isEmpty() && poll < STOP_POLLS; poll++) {
            Thread.sleep(POLL_MS);
            obstacles = check.obstacles(api.get("/v1/cluster"));
        }
        if (!obstacles.isEmpty()) {
            throw new CliException(node + " must keep running for now: " + String.join("; ", obstacles));
        }
        admin.done(JsonNodeFactory.instance.objectNode().put("node", node).put("canStop", true), node + " can stop");
    }

    @Command(
            description = "Add a node to the cluster. The new node must then start with itself and the other nodes in"
                    + " cluster.nodes.")
    void add(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NODE") String node,
            @Option(names = "--host", required = true, description = "host at which the other nodes reach the new node")
                    String host,
            @Option(names = "--raft-port", required = true, description = "the new node's cluster.raftPort")
                    int raftPort) {
        JsonNode body = JsonNodeFactory.instance
                .objectNode()
                .put("id", node)
                .put("host", host)
                .put("raftPort", raftPort);
        admin.printer().print(admin.api().post("/v1/cluster/nodes", body));
    }

    @Command(description = "Remove a node permanently. The other nodes take over its replicas.")
    void remove(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NODE") String node,
            @Option(names = "--yes", required = true, description = "confirm the removal") boolean yes) {
        admin.printer().print(admin.api().delete(AdminApi.path("cluster", "nodes", node)));
    }

    @Command(
            name = "revoke-certificate",
            description = "Permanently revoke the key of a node's certificate. The nodes close the connections that"
                    + " use this key.")
    void revokeCertificate(
            @Mixin AdminOptions admin,
            @Parameters(
                            paramLabel = "FINGERPRINT",
                            arity = "0..1",
                            description = "the SHA-256 of the certificate's public key, as `node status` shows it")
                    @Nullable
                    String fingerprint,
            @Option(
                            names = "--file",
                            paramLabel = "CERT",
                            description = "file with the certificate, instead of FINGERPRINT")
                    @Nullable
                    Path file,
            @Option(names = "--force", description = "revoke the key even if a node uses it") boolean force,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        if ((fingerprint == null) == (file == null)) {
            throw CliException.usage("give either FINGERPRINT or --file CERT");
        }
        JsonNode body = JsonNodeFactory.instance
                .objectNode()
                .put("fingerprint", file == null ? fingerprint : fingerprintOf(file));
        String path = "/v1/cluster/revoked-certificates?force=" + force + "&dryRun=" + dryRun;
        admin.printer().print(admin.api().post(path, body));
    }

    private static String fingerprintOf(Path file) {
        Certificate first = TrustedPem.read("--file", file).iterator().next();
        if (first instanceof X509Certificate x509 && x509.getBasicConstraints() >= 0 && !namesNode(x509)) {
            throw new CliException("--file: " + file
                    + " is the certificate of a CA, which cannot be revoked: revoke the"
                    + " certificates of its nodes, or change the CA (docs/operations/cluster.md)");
        }
        return KeyFingerprint.of(first);
    }

    /** A self-signed certificate of a node is its own CA. */
    private static boolean namesNode(X509Certificate certificate) {
        try {
            return String.valueOf(certificate.getSubjectAlternativeNames()).contains("urn:sluice:node:");
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    @Command(
            name = "add-shard",
            description = "Add a data shard, and wait until it accepts queue groups. A shard cannot be removed.")
    void addShard(
            @Mixin AdminOptions admin,
            @Parameters(
                            paramLabel = "NUMBER",
                            description = "the next free shard number, for example 2 after shard-0 and shard-1")
                    int shard)
            throws InterruptedException {
        AdminApi api = admin.api();
        JsonNode added = api.post(
                "/v1/cluster/shards", JsonNodeFactory.instance.objectNode().put("shard", shard));
        String name = "shard-" + shard;
        for (int poll = 0; isChanging(api, name); poll++) {
            if (poll == POLLS) {
                throw new CliException(name + " was added, but has no leader yet: see `node status`");
            }
            Thread.sleep(POLL_MS);
        }
        admin.done(added, name + " accepts queue groups");
    }

    @Command(
            name = "shard-role",
            description = "Set which new queue groups a data shard accepts. Its existing groups stay.")
    void shardRole(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NUMBER") int shard,
            @Parameters(
                            paramLabel = "ROLE",
                            description =
                                    "general accepts any group, keep accepts groups with streams, and spare accepts no"
                                            + " group")
                    String role,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        JsonNode body =
                JsonNodeFactory.instance.objectNode().put("shard", shard).put("role", role);
        admin.printer().print(admin.api().post("/v1/cluster/roles?dryRun=" + dryRun, body));
    }

    private static boolean isChanging(AdminApi api, String log) {
        for (JsonNode each : api.get("/v1/cluster").path("changing")) {
            if (each.asText().equals(log)) {
                return true;
            }
        }
        return false;
    }

    @Command(description = "Show the audit log, newest first: who did what, when, and from which address.")
    void audit(
            @Mixin AdminOptions admin,
            @Option(
                            names = "--limit",
                            defaultValue = "50",
                            description = "maximum number of records (default: ${DEFAULT-VALUE})")
                    int limit) {
        admin.printer().print(admin.api().get(admin.listPath(null, "audit") + "?limit=" + limit));
    }
}
