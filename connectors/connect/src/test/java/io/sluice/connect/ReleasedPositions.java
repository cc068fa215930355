package io.sluice.connect;

import static io.sluice.connect.Rig.sql;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What the connectors of a release left in their database and in the queue {@code g/positions}.
 *
 * @param folder of that release, with a file for each scenario
 */
record ReleasedPositions(Path folder) {
    static final String ALL = "io.sluice.connect.ReleasedPositions#all";

    private static final Path RELEASES = Path.of("src/test/resources/releases");

    static List<ReleasedPositions> all() throws IOException {
        try (Stream<Path> folders = Files.list(RELEASES)) {
            return folders.sorted().map(ReleasedPositions::new).toList();
        }
    }

    /**
     * Records this build as the release {@code -Dsluice.release=FORMAT}. Refuses to overwrite a file.
     *
     * @param statements make again what the connectors have in their database
     */
    static void record(String scenario, Rig rig, List<String> statements) throws IOException {
        JsonObject checkpoints = new JsonObject();
        rig.client()
                .receiver("g/positions")
                .withSubscription("record")
                .withFilter("#")
                .receive(100, 60_000)
                .forEach(checkpoint -> checkpoints.put(checkpoint.key(), new String(checkpoint.body(), UTF_8)));
        Path folder = Files.createDirectories(RELEASES.resolve("format-" + Integer.getInteger("sluice.release")));
        Files.writeString(
                folder.resolve(scenario + ".json"),
                JsonObject.of("database", new JsonArray(statements), "checkpoints", checkpoints)
                                .encodePrettily() + "\n",
                StandardOpenOption.CREATE_NEW);
    }

    /** An earlier release may lack the scenario's connector. */
    boolean has(String scenario) {
        return Files.exists(folder.resolve(scenario + ".json"));
    }

    void restoreDatabase(String scenario, String jdbc) throws IOException, SQLException {
        sql(jdbc, read(scenario).getJsonArray("database").stream().toArray(String[]::new));
    }

    void restoreCheckpoints(String scenario, Rig rig, UnaryOperator<String> change) throws IOException {
        read(scenario)
                .getJsonObject("checkpoints")
                .forEach(checkpoint -> rig.publish(
                        "g/positions",
                        Message.of(change.apply((String) checkpoint.getValue())).withKey(checkpoint.getKey())));
    }

    private JsonObject read(String scenario) throws IOException {
        return new JsonObject(Files.readString(folder.resolve(scenario + ".json")));
    }
}
