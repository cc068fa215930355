package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.config.TextFiles;
import io.sluice.protocol.Names;
import java.io.IOException;
import java.nio.file.Path;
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
        Set<String> names = read(file);
        int namedCount = names.size();
        list().forEach(key -> names.remove(key.path("name").asText()));
        List<String> missing = List.copyOf(names);
        for (int first = 0; first < missing.size(); first += BATCH_COUNT) {
            List<String> batch = missing.subList(first, Math.min(missing.size(), first + BATCH_COUNT));
            JsonNode made =
                    api.post(path, AdminApi.JSON.valueToTree(Map.of("names", batch, "permissions", permissions)));
            made.path("keys")
                    .forEach(key -> admin.printer()
                            .line(
                                    key,
                                    key.path("name").asText() + ","
                                            + key.path("key").asText()));
        }
        admin.say("made " + missing.size() + " device keys; " + (namedCount - missing.size()) + " existed");
    }

    private static Set<String> read(Path file) {
        Set<String> names = new LinkedHashSet<>();
        try {
            TextFiles.read(file).lines().forEach(line -> names.add(line.strip()));
        } catch (IOException e) {
            throw CliException.usage(
                    "--names: cannot read " + file + ": give a text file of up to 16MB with one name a line");
        }
        names.remove("");
        for (String name : names) {
            if (!Names.isValid(name)) {
                throw CliException.usage("--names: '" + Printer.plain(name)
                        + "' is no name: use 1 to 64 of a-z 0-9 . _ -, starting with a letter or digit");
            }
        }
        return names;
    }
}
