package io.sluice.cli.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DefinitionFilesTest {
    @TempDir
    Path folder;

    private DefinitionFiles read(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
        return new DefinitionFiles(List.of(folder), InputStream.nullInputStream(), Map.of("APP", "007\n"));
    }

    @Test
    void warnsThatACapitalMMeansMinutes() throws IOException {
        DefinitionFiles files = read("a.yaml", """
                tenant: shop
                groups:
                  - name: g
                    queues: [{name: s, maxAgeMs: 6M, ttlMs: 6m, labels: {ageMs: 6M}}]
                    policies: [{name: p, definition: {message-ttl: 1M}}]
                """);
        assertThat(files.tenants.get("shop").json()).contains("\"maxAgeMs\":360000");
        assertThat(files.warnings)
                .satisfiesExactly(
                        first -> assertThat(first).contains("tenant shop: queues[s].maxAgeMs: 6M is read as minutes"),
                        second -> assertThat(second).contains("definition.message-ttl: 1M is read as minutes"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "007",
                "true",
                "null",
                "~",
                "1e3",
                "#",
                "a: b",
                "",
                " x ",
                "Zoë\n\t😀",
                "a\r\nb",
                "\1",
                "<<",
                "${HOME}",
                "*/*"
            })
    void exportedTextStaysText(String text) throws IOException {
        ArrayNode documents = AdminApi.JSON.createArrayNode();
        documents.addObject().put("tenant", "007").putObject("labels").put(text, text);
        assertThat(read("all.yaml", ExportCommand.yaml(documents))
                        .tenants
                        .get("007")
                        .body()
                        .get("labels"))
                .isEqualTo(documents.get(0).get("labels"));
    }

    @Test
    void readsSeveralDocumentsAndSkipsHiddenAndOtherFiles() throws IOException {
        Files.writeString(folder.resolve(".ci.yml"), "jobs: []");
        Files.writeString(folder.resolve("README.md"), "{");
        read("a.JSON", "[{\"tenant\": \"a\"}]");
        DefinitionFiles files = read("b.yml", "\uFEFFplan: gold\r\n---\r\ntenant: b\r\nplan: gold\r\n---\r\n");
        assertThat(files.tenants).containsOnlyKeys("a", "b");
        assertThat(files.plans).containsOnlyKeys("gold");
    }

    @Test
    void readsEachFileOfAMountedConfigMapOnceAndOfOneVersion() throws IOException {
        for (String version : List.of("..1", "..2")) {
            Files.createDirectories(folder.resolve(version + "/teams"));
            Files.writeString(folder.resolve(version + "/a.yaml"), "tenant: a");
            Files.writeString(folder.resolve(version + "/teams/b.yaml"), "tenant: b");
        }
        Path data = Files.createSymbolicLink(folder.resolve("..data"), Path.of("..1"));
        for (String name : List.of("a.yaml", "teams")) {
            Files.createSymbolicLink(folder.resolve(name), Path.of("..data", name));
        }
        assertThat(new DefinitionFiles(List.of(folder), InputStream.nullInputStream(), Map.of()).tenants)
                .containsOnlyKeys("a", "b");
        InputStream text = new ByteArrayInputStream("tenant: c".getBytes(StandardCharsets.UTF_8));
        InputStream updating = new InputStream() {
            @Override
            public int read() throws IOException {
                Files.delete(data);
                Files.createSymbolicLink(data, Path.of("..2"));
                return text.read();
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return super.read(into, offset, length);
            }
        };
        assertThatThrownBy(() -> new DefinitionFiles(List.of(folder, Path.of("-")), updating, Map.of()))
                .hasMessageContaining("updated while its files were read");
    }

    @Test
    void secretsComeFromVariablesAndFromFilesBesideTheDefinition() throws IOException {
        Files.writeString(folder.resolve("b.secret"), "of-file\r\n");
        String keys = "tenant: t\nkeys: [{name: a, secretEnv: APP}, {name: b, secretFile: b.secret}, {secret: 12}]";
        assertThat(read("t.yaml", keys).tenants.get("t").body().get("keys"))
                .hasToString("[{\"name\":\"a\",\"secret\":\"007\"},{\"name\":\"b\",\"secret\":\"of-file\"},"
                        + "{\"secret\":\"12\"}]");
        assertThatThrownBy(() -> read("t.yaml", keys.replace("APP", "mistaken")))
                .hasMessageContaining("keys[a].secretEnv: the variable is not set")
                .hasMessageNotContaining("mistaken");
        assertThatThrownBy(() -> read("t.yaml", keys.replace("b.secret", "mistaken")))
                .hasMessageContaining("keys[b].secretFile: the file is missing")
                .hasMessageNotContaining("mistaken");
        assertThatThrownBy(() -> read("t.yaml", keys.replace("APP", "APP, secret: x")))
                .hasMessageContaining("keep one");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "keys:                                          | keys has no value",
                "groups: null                                   | groups has no value",
                "limitRules:                                    | limitRules has no value",
                "groups: [{name: g, queues: }]                  | groups[g].queues has no value",
                "suspended: true                                | suspended cannot be set",
                "groups: [{name: g, shard: 2}]                  | groups[g].shard cannot be set",
                "placement: {role: dedicated, shard: 2}         | placement.shard cannot be set",
                "keys: [{name: a, expires: soon}]               | keys[a].expires cannot be set",
                "keys: [{name: a, signing: {}, created: today}] | keys[a].created cannot be set"
            })
    void aBlankListOrAReadOnlyFieldIsRefused(String line, String problem) {
        assertThatThrownBy(() -> read("t.yaml", "tenant: t\n" + line)).hasMessageContaining("tenant t: " + problem);
    }

    @Test
    void aSecretWithoutQuotesIsNotRepeated() {
        assertThatThrownBy(() -> read("t.json", "{\"secret\": Zt7Kq2mPz9xW4nBv8LcR}"))
                .hasMessageContaining("t.json:1 cannot be read: Unrecognized token")
                .hasMessageNotContaining("Zt7");
    }

    @Test
    void anEmptyFolderIsRefusedBesideOtherFiles() throws IOException {
        Path file = Files.writeString(folder.resolve("a.yaml"), "tenant: a");
        Path empty = Files.createDirectory(folder.resolve("unmounted"));
        assertThatThrownBy(() -> new DefinitionFiles(
                        List.of(file, empty), InputStream.nullInputStream(), Map.of("APP", "007\n")))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("unmounted has no .yaml");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tenant: a;weight: 1;weight: 2|bad.yaml:3",
                "tenant: a;---;tenant: a|declared again",
                "tenant: a;groups:;- bindings:;  - key: #;|begins a comment",
                "tenant: a;groups: [{queues: [{name: q, ttlMs: 7MB}]}]|queues[q].ttlMs",
                "tenant: a;weight: 1e999999999|whole number",
                "tenant: !env A|tag",
                "name: a|needs `tenant",
                "tenant: ../a|tenant",
                ";|declares nothing",
                "tenant: a;groups: &g [*g]|aliases"
            })
    void aWrongFileIsRefusedWithItsPlace(String lines, String problem) {
        assertThatThrownBy(() -> read("bad.yaml", lines.replace(';', '\n')))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("bad.yaml", problem);
    }

    private static JsonNode piped(String text) {
        return new DefinitionFiles(
                        List.of(Path.of("-")),
                        new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                        Map.of())
                .tenants
                .get("007")
                .body();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            protected: yes                                    | "protected":true
            limits: {storageBytes: 1KB, queues: unlimited}    | "storageBytes":1024,"queues":"unlimited"
            limits: {publish.bytesPerSecond: 1KB:2KB}         | "rate":1024,"burst":2048
            limitRules: [{limit: storageBytes, value: 1KB}]   | "value":1024
            queues: [{name: 7, ttlMs: 7d, maxBytes: 10MB}]    | "name":"7","ttlMs":604800000,"maxBytes":10485760
            queues: [{priority: On, maxMessages: 1e3}]        | "priority":true,"maxMessages":1000
            queues: [{deadLetterKey: no, labels: {007: 5}}]   | "deadLetterKey":"no","labels":{"007":"5"}
            queues: [&a {name: a, ttlMs: 1s}, {<<: *a, name: b}] | "name":"b","ttlMs":1000
            bindings: [{key: 007}, {key: 1.10}, {key: True}]  | {"key":"007"},{"key":"1.10"},{"key":"True"}
            policies: [{definition: {message-ttl: 1m}}]       | "message-ttl":60000
            """)
    void aValueGetsTheTypeOfItsField(String line, String json) {
        assertThat(piped("tenant: 007\n" + line).toString()).contains(json);
    }

    @Test
    void readsJsonFromStandardInput() {
        assertThat(piped("{\n\t\"tenant\": \"007\",\n\t\"displayName\": 1.10}")
                        .get("displayName")
                        .textValue())
                .isEqualTo("1.10");
    }

    @Test
    void refusesDeepJsonAndALoopOfFolders() throws IOException {
        assertThatThrownBy(() -> read("a.json", "[".repeat(100_000))).hasMessageContaining("32 levels");
        Files.createSymbolicLink(folder.resolve("again"), folder);
        assertThatThrownBy(() -> read("a.json", "{}")).hasMessageContaining("check its links");
    }
}
