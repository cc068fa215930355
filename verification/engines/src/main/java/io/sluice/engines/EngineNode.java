package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/** A node with default settings on loopback, with one tenant on the default plan. */
final class EngineNode {
    private static final Path PAGE = Path.of("docs/operations/move-from-kafka.md");
    private static final String TENANT = """
        {"keys": [{"name": "app", "permissions": ["publish:kafka/*", "consume:kafka/*", "manage:kafka/*"]}]}
        """;

    private final EngineRig rig;
    private final Path launcher;
    private final int kafkaPort = EngineRig.freePort();
    private final int httpPort = EngineRig.freePort();
    private final String key;
    private int startCount;

    EngineNode(EngineRig rig, Path launcher) throws Exception {
        this.rig = rig;
        this.launcher = launcher.toAbsolutePath();
        start();
        this.key = makeTenant();
    }

    void crashAndRestart() throws Exception {
        rig.say("killing the node");
        rig.kill("node-" + startCount);
        start();
    }

    /** Merges properties files of the manual's page, with this node's address and key. */
    Properties settings(String... names) throws IOException {
        List<String> page = Files.readAllLines(PAGE).stream().map(String::strip).toList();
        Properties settings = new Properties();
        for (String name : names) {
            int first = page.indexOf("# " + name + ".properties");
            require(first >= 0, PAGE + " has no block named " + name + ".properties");
            String block =
                    page.stream().skip(first).takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
            settings.load(new StringReader(
                    block.replace("SLUICE_ADDRESS", "127.0.0.1:" + kafkaPort).replace("KEY", key)));
        }
        return settings;
    }

    private void start() throws Exception {
        startCount++;
        String name = "node-" + startCount;
        rig.start(
                name,
                List.of(
                        launcher.toString(),
                        "up",
                        "--data=" + rig.file("data"),
                        "--kafka-port=" + kafkaPort,
                        "--http-port=" + httpPort,
                        "--tcp-port=0",
                        "--raft-port=0",
                        "--bus-port=0",
                        "--grid-port=0"));
        rig.await("the node is ready", () -> rig.logged(name, "ready {"));
    }

    private String makeTenant() throws IOException, InterruptedException {
        String token = Files.readString(rig.file("data/admin.token")).strip();
        return new JsonEndpoint(httpPort, Map.of("Authorization", "Bearer " + token))
                .put("/v1/tenants/acme", TENANT)
                .findValue("key")
                .asText();
    }
}
