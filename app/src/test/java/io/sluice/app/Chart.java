package io.sluice.app;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Renders a Helm chart without a cluster. */
record Chart(Path source, Path scratch) {
    static final Path SOURCE = Path.of("../deploy/helm");

    Chart(Path scratch) {
        this(SOURCE, scratch);
    }

    String render(String values) throws IOException, InterruptedException {
        return run(values, 0);
    }

    /** Returns the error for values that the chart must reject. */
    String rejection(String values) throws IOException, InterruptedException {
        return run(values, 1);
    }

    List<JsonObject> resources(String values) throws IOException, InterruptedException {
        List<JsonObject> resources = new ArrayList<>();
        for (Object each : new Load(LoadSettings.builder().build()).loadAllFromString(render(values))) {
            if (each != null) {
                resources.add(JsonObject.mapFrom(each));
            }
        }
        return resources;
    }

    private String run(String values, int exitCode) throws IOException, InterruptedException {
        Programs.require("helm", "version");
        Path file = Files.writeString(scratch.resolve("given.yaml"), values);
        ProcessBuilder helm =
                new ProcessBuilder("helm", "template", "sluice", source.toString(), "-f", file.toString());
        helm.environment().put("KUBECONFIG", scratch.resolve("no-cluster").toString());
        return Programs.output(helm, exitCode);
    }
}
