package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.ReleaseVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every file that names the version of the release agrees with {@link ReleaseVersion}. */
final class VersionsTest {
    private static final Path ROOT = Path.of("..", "..");
    /** Our parent or BOM, in a pom or in the manual. */
    private static final String OF_ARTIFACT = "<artifactId>sluice-(?:parent|bom)</artifactId>\\s*<version>([^<]+)";

    @Test
    void theVersionNamesTheNewestFormat() {
        assertThat(ReleaseVersion.NUMBER).matches("0\\." + FormatVersion.NEWEST + "\\.\\d+");
    }

    @Test
    void everyPomHasTheVersion() throws IOException {
        List<String> folders = new ArrayList<>(find("pom.xml", "<module>([^<]+)"));
        assertThat(folders).contains("app", "client");
        folders.addAll(List.of(".", "bom", "build/error-prone", "testkit/example", "connectors/spring-example"));
        for (String folder : folders) {
            aFileHasTheVersion(folder + "/pom.xml", OF_ARTIFACT);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "clients/node/package.json; \"version\": \"(.+)\"",
                "clients/python/pyproject.toml; ^version = \"(.+)\"",
                "clients/python/sluice.py; ^__version__ = \"(.+)\"",
                "deploy/helm/Chart.yaml; ^(?:version|appVersion): (.+)",
                "README.md; sluice-(\\d.*)\\.tar",
                "docs/operations/install.md; sluice[-:](\\d+\\.\\d+\\.\\d+)",
                "docs/operations/install.md; sluice-[a-z]+-(\\d+\\.\\d+\\.\\d+)",
                "docs/operations/libraries.md; -(\\d+\\.\\d+\\.\\d+)",
                "docs/protocols/shaded.md; <version>([^<]+)",
                "docs/protocols/clients.md; " + OF_ARTIFACT
            })
    void aFileHasTheVersion(String file, String pattern) throws IOException {
        assertThat(find(file, pattern)).as(file).containsOnly(ReleaseVersion.NUMBER);
    }

    private static List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
