package io.sluice.cli.definitions;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.BoundedYaml;
import io.sluice.config.TextFiles;
import io.sluice.protocol.Names;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** The plans and tenants that YAML and JSON files declare. The server checks their fields. */
public final class DefinitionFiles {
    private static final int MAX_WARNINGS = 100;
    private static final int MOST_DOCUMENTS = 200_000;

    /** A key of 1.10 keeps its digits. */
    private static final ObjectReader EXACT_JSON = AdminApi.JSON
            .reader()
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    final Map<String, Document> plans = new TreeMap<>();
    final Map<String, Document> tenants = new TreeMap<>();

    /** By the name of their tenant. */
    final Map<String, DeclaredSchedules> schedules = new TreeMap<>();

    /** The first warnings about values that may not mean what their author intended. */
    final List<String> warnings = new ArrayList<>();

    private int documentCount;
    private long totalChars;

    /**
     * A plan or tenant.
     *
     * @param place its file and name, for errors
     * @param json without its name; as text, since a tree takes ten times the heap
     */
    record Document(String place, String name, String json) {
        /** A new tree each time. */
        ObjectNode body() {
            if (AdminApi.parse(json) instanceof ObjectNode body) {
                return body;
            }
            throw new CliException("a name or value is too long: shorten it");
        }
    }

    /** @param paths files, folders, or {@code -} for standard input */
    DefinitionFiles(List<Path> paths, InputStream standardInput, Map<String, String> environment) {
        List<Path> versions = DefinitionPaths.mountedVersions(paths);
        for (Path path : DefinitionPaths.files(paths)) {
            boolean piped = path.equals(DefinitionPaths.STANDARD_INPUT);
            String file = piped ? "standard input" : path.toString();
            DeclaredSecrets secrets = new DeclaredSecrets(path.toAbsolutePath().resolveSibling(""), environment);
            try {
                read(file, piped ? TextFiles.read(standardInput, file) : TextFiles.read(path), secrets);
            } catch (BoundedYaml.BeyondLimit e) {
                throw new CliException(file + ":" + e.line() + ": the file " + e.getMessage());
            } catch (JsonProcessingException e) {
                String line =
                        e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
                throw new CliException(file + line + " cannot be read: " + StrictJson.problem(e));
            } catch (MarkedYamlEngineException e) {
                String line = e.getProblemMark()
                        .map(mark -> ":" + (mark.getLine() + 1))
                        .orElse("");
                throw new CliException(file + line + " cannot be read: " + e.getProblem());
            } catch (NoSuchFileException e) {
                throw new CliException(file + " cannot be read: there is no such file");
            } catch (IOException | YamlEngineException e) {
                throw new CliException(file + " cannot be read: " + e.getMessage());
            }
        }
        if (!versions.equals(DefinitionPaths.mountedVersions(paths))) {
            throw new CliException("a mounted directory was updated while its files were read: run apply again");
        }
    }

    private void read(String file, String text, DeclaredSecrets secrets) throws IOException {
        int before = plans.size() + tenants.size();
        if (isJson(file, text)) {
            add(file, StrictJson.document(text, EXACT_JSON), secrets);
        } else {
            new YamlDocuments(file, text).forEach(document -> add(file, document, secrets));
        }
        if (plans.size() + tenants.size() == before) {
            throw new CliException(file + " declares nothing: fill it, or remove it");
        }
    }

    /** By its name, or else by its text: the reader of YAML takes no JSON that is indented with tabs. */
    private static boolean isJson(String file, String text) {
        if (file.matches("(?is).*\\.json")) {
            return true;
        }
        try (JsonParser parser = AdminApi.JSON.createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (IOException noJson) {
            return false;
        }
    }

    private void add(String file, JsonNode node, DeclaredSecrets secrets) {
        if (++documentCount > MOST_DOCUMENTS) {
            throw new CliException(
                    file + ": the files have more than " + MOST_DOCUMENTS + " documents: apply them in parts");
        } else if (node.isArray() || node.isNull() || node.isMissingNode()) {
            node.forEach(element -> add(file, element, secrets));
            return;
        }
        String kind = node.has("tenant") ? "tenant" : "plan";
        if (!node.hasNonNull(kind) || !node.path(kind).isValueNode()) {
            throw new CliException(file + ": each document needs `tenant: NAME` or `plan: NAME`,"
                    + " with an ordinary space after the colon");
        }
        String name = node.path(kind).asText();
        String problem = Names.problem(kind, name);
        if (problem != null) {
            throw new CliException(file + ": " + problem);
        }
        String place = file + ": " + kind + " " + name;
        ObjectNode body =
                withoutFigures(new FieldTypes(place, this::warn).typed(node).without(kind));
        new UndeclarableFields(place, node.has("effectiveLimits")).check(body);
        if (kind.equals("tenant")) {
            DeclaredSchedules declared = new DeclaredSchedules(body, place);
            schedules.put(name, declared);
            totalChars += declared.chars();
        }
        String json = secrets.resolve(body, place).toString();
        totalChars += json.length();
        if (totalChars > DefinitionPaths.MOST_TOTAL_MB << 20) {
            throw new CliException(file + ": the files expand to more than " + DefinitionPaths.MOST_TOTAL_MB
                    + "MB of JSON: check their aliases, or apply them in parts");
        }
        Document earlier = (kind.equals("tenant") ? tenants : plans).put(name, new Document(place, name, json));
        if (earlier != null) {
            throw new CliException(earlier.place + " is declared again in " + file + ": declare it once");
        }
    }

    private void warn(String warning) {
        if (warnings.size() < MAX_WARNINGS) {
            warnings.add(warning);
        }
    }

    /** Turns what {@code tenant get --json} prints into a definition. Other objects stay as they are. */
    public static ObjectNode withoutFigures(ObjectNode tenant) {
        if (!tenant.has("effectiveLimits")) {
            return tenant;
        }
        tenant.remove(List.of(
                "tenant",
                "account",
                "suspended",
                "protected",
                "created",
                "changed",
                "groupCount",
                "queueCount",
                "effectiveLimits",
                "effectiveCompression",
                "endpoints"));
        for (JsonNode group : tenant.path("groups")) {
            remove(group, "shard", "status");
            group.path("queues").forEach(queue -> remove(queue, "status"));
        }
        for (Iterator<JsonNode> keys = tenant.path("keys").iterator(); keys.hasNext(); ) {
            JsonNode key = keys.next();
            remove(key, "created", "madeBy", "rotated", "oldSecretEnds");
            remove(key.path("signing"), "accessKeyId");
            if (key.has("expires")) {
                keys.remove();
            }
        }
        return tenant;
    }

    private static void remove(JsonNode node, String... fields) {
        if (node instanceof ObjectNode object) {
            object.remove(List.of(fields));
        }
    }
}
