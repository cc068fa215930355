package io.sluice.engines;

import java.io.IOException;
import java.util.Map;
import java.util.Properties;

/** A distributed worker of Kafka Connect, which keeps its REST port across restarts. */
final class ConnectWorker {
    private final EngineRig rig;
    private final JsonEndpoint rest;
    private final String settingsFile;

    ConnectWorker(EngineRig rig, Properties settings) throws IOException {
        this.rig = rig;
        this.rest = new JsonEndpoint(rig.freePort(), Map.of());
        settings.put("listeners", rest.url());
        // The default scans all classes of all jars, which is slow.
        settings.put("plugin.discovery", "service_load");
        this.settingsFile = rig.store("worker", settings);
    }

    void start(String name) throws IOException {
        rig.java(name, "kafka", "org.apache.kafka.connect.cli.ConnectDistributed", settingsFile);
    }

    void putConnector(String connector, String json) throws Exception {
        rig.await("the worker can take the connector '" + connector + "'", this::isHealthy);
        rest.put("/connectors/" + connector + "/config", json);
    }

    /** Returns the bytes that a file source has committed. */
    long filePosition(String connector) throws IOException, InterruptedException {
        return rest.get("/connectors/" + connector + "/offsets")
                .findPath("position")
                .asLong();
    }

    private boolean isHealthy() throws InterruptedException {
        try {
            return rest.get("/health").path("status").asText().equals("healthy");
        } catch (IOException stillStarting) {
            return false;
        }
    }
}
