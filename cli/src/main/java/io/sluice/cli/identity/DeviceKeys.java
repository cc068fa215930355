package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.RetryOption;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.TextFiles;
import io.sluice.protocol.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes the keys of a fleet in batches. A run that was interrupted can be repeated. */
final class DeviceKeys {
    private static final int BATCH_COUNT = 500;

    private final AdminOptions admin;
    private final AdminApi api;
    private final String path;

    DeviceKeys(AdminOptions admin, String tenant) {
        this.admin = admin;
        this.api = admin.api();
        this.path = AdminApi.path("tenants", tenant, "device-keys");
    }

    ArrayNode list() {
        return api.all(path, "keys");
    }

    void create(Path file, List<String> permissions) {
        Map<String, String> secrets = read(file);
        Set<String> names = new LinkedHashSet<>(secrets.keySet());
        Set<String> existing = new HashSet<>(list().findValuesAsText("name"));
        existing.retainAll(names);
        // The server compares a supplied secret with that of its key.
        names.removeIf(name ->
                existing.contains(name) && secrets.getOrDefault(name, "").isEmpty());
        List<String> missing = List.copyOf(names);
        for (int first = 0; first < missing.size(); first += BATCH_COUNT) {
            List<String> batch = missing.subList(first, Math.min(missing.size(), first + BATCH_COUNT));
            ObjectNode body = AdminApi.JSON.valueToTree(Map.of("names", batch, "permissions", permissions));
            for (String name : batch) {
                if (!secrets.getOrDefault(name, "").isEmpty()) {
                    body.withObjectProperty("secrets").put(name, secrets.get(name));
                }
            }
            String remedy = "run the command again, and then `sluice key rotate TENANT KEY --old-valid 0` for each"
                    + " name from "
                    + batch.get(0) + " to " + batch.get(batch.size() - 1) + " whose secret you lack";
            JsonNode made = api.generate("POST", path, body, RetryOption.newToken(), remedy);
            for (JsonNode key : made.path("keys")) {
                if (key.has("key")) {
                    admin.printer()
                            .line(
                                    key,
                                    key.path("name").asText() + ","
                                            + key.path("key").asText());
                }
            }
        }
        admin.say("created " + (secrets.size() - existing.size()) + " device keys; " + existing.size() + " existed");
    }

    /** The secrets by name; empty where the server is to generate one. */
    private static Map<String, String> read(Path file) {
        String text;
        try {
            text = TextFiles.read(file);
        } catch (IOException e) {
            throw CliException.usage(
                    "--names: cannot read " + file + ": give a text file of up to 16MB with one name a line");
        }
        Map<String, String> secrets = new LinkedHashMap<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (!line.isBlank()) {
                add(secrets, line, "--names: line " + number);
            }
        }
        return secrets;
    }

    /** No error quotes the line, which may have a secret in the wrong place. */
    private static void add(Map<String, String> secrets, String line, String place) {
        String[] parts = line.split(",", 2);
        String name = parts[0].strip();
        String secret = parts.length == 2 ? parts[1].strip() : "";
        if (!Names.isValid(name)) {
            throw CliException.usage(
                    place + " has no name: use 1 to 64 of a-z 0-9 . _ -, starting with a letter or digit"
                            + ", and a comma before a secret (NAME,SECRET)");
        } else if (parts.length == 2 && secret.isEmpty()) {
            throw CliException.usage(place + " has no secret after its comma: add it, or remove the comma");
        }
        String earlier = secrets.put(name, secret);
        if (earlier != null && !earlier.equals(secret)) {
            throw CliException.usage(place + " repeats a name with another secret: keep one line");
        }
    }
}
