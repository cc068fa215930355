package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.options.SecretSources;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Fetches the secrets that the keys of one file refer to, so that the file itself needs none.
 *
 * @param folder of the file; a relative path starts there
 */
record DeclaredSecrets(Path folder, Map<String, String> environment) {
    private static final String SECRET = "secret";
    private static final String VARIABLE = "secretEnv";
    private static final String FILE = "secretFile";

    /** Replaces each reference by the field {@code secret}. @param place of the document, for errors */
    ObjectNode resolve(ObjectNode document, String place) {
        for (JsonNode each : document.path("keys")) {
            if (each instanceof ObjectNode key) {
                resolveKey(
                        key, Printer.plain(place + ": keys[" + key.path("name").asText() + "]"));
            }
        }
        return document;
    }

    private void resolveKey(ObjectNode key, String place) {
        if (Stream.of(SECRET, VARIABLE, FILE).filter(key::has).count() > 1) {
            throw new CliException(place + " has more than one of secret, secretEnv and secretFile: keep one");
        } else if (key.has(VARIABLE)) {
            String name = key.remove(VARIABLE).asText();
            key.put(SECRET, SecretSources.variable(place + "." + VARIABLE, name, environment));
        } else if (key.has(FILE)) {
            key.put(
                    SECRET,
                    SecretSources.file(
                            place + "." + FILE, folder.resolve(key.remove(FILE).asText())));
        }
    }
}
