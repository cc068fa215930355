package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The chart's script that hands a node its own certificate, on a folder that changes as a mounted secret does. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CopyCertificateIT {
    private static final List<String> ALL = List.of("ca.pem", "n0.pem", "n0.key", "n1.pem", "n1.key");

    @TempDir
    Path secret;

    @TempDir
    Path own;

    @BeforeEach
    void mount() throws IOException {
        publish("first", ALL);
        for (String name : ALL) {
            Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
        }
    }

    @Test
    void aNodeGetsOnlyItsOwnFilesAndEachCompleteChangeOfThem() throws Exception {
        Programs.output(script("n1", ""), 0);
        assertThat(contents()).containsExactly("first ca.pem", "first n1.key", "first n1.pem");

        Process sidecar = script("n1", "0.05").redirectErrorStream(true).start();
        try (BufferedReader said = sidecar.inputReader()) {
            awaitLine(said, "copied the certificate");
            publish("incomplete", List.of("ca.pem", "n1.pem"));
            awaitLine(said, "nothing was copied");
            assertThat(contents()).containsExactly("first ca.pem", "first n1.key", "first n1.pem");

            publish("second", ALL);
            awaitLine(said, "copied the certificate");
            assertThat(contents()).containsExactly("second ca.pem", "second n1.key", "second n1.pem");
            assertThat(own.resolve("node.key")).hasContent("second n1.key");
            sidecar.toHandle().destroy();
            assertThat(sidecar.waitFor()).isZero();
        } finally {
            sidecar.destroyForcibly();
        }
    }

    @Test
    void aPodWithoutACertificateDoesNotStart() throws Exception {
        assertThat(Programs.output(script("n2", ""), 1)).contains("needs ca.pem, n2.pem and n2.key");
    }

    private ProcessBuilder script(String node, String pause) {
        return new ProcessBuilder(
                "bash", "../deploy/helm/files/copy-certificate.sh", secret.toString(), own.toString(), node, pause);
    }

    private void publish(String version, List<String> names) throws IOException {
        Path folder = Files.createDirectory(secret.resolve(".." + version));
        for (String name : names) {
            Files.writeString(folder.resolve(name), version + " " + name);
        }
        Path link = Files.createSymbolicLink(secret.resolve("..data_tmp"), folder.getFileName());
        Files.move(link, secret.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Of all that the node can read. */
    private List<String> contents() throws IOException {
        try (Stream<Path> files = Files.walk(own)) {
            return files.filter(file -> !Files.isSymbolicLink(file) && Files.isRegularFile(file))
                    .map(file -> contentOf(file.toFile()))
                    .sorted()
                    .toList();
        }
    }

    private static void awaitLine(BufferedReader said, String start) {
        assertThat(said.lines().anyMatch(line -> line.startsWith(start)))
                .as(start)
                .isTrue();
    }
}
