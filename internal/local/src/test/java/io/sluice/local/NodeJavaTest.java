package io.sluice.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeJavaTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"", "/Contents/Home"})
    void anOldJavaFindsANewOneBesideIt(String inside) throws IOException {
        Path own = install("a" + inside, "17.0.9");
        install("b" + inside, "1.8.0_392");
        Files.createDirectory(dir.resolve("c"));
        Path wanted = install("d" + inside, "25");
        List<Path> beside = NodeJava.candidates(own).stream()
                .filter(home -> home.startsWith(dir))
                .toList();
        assertThat(NodeJava.firstSuitable(beside)).isEqualTo(wanted);
    }

    @Test
    void withoutANewJavaTheErrorNamesTheProperty() throws IOException {
        Path old = install("a", "21.0.4");
        assertThatThrownBy(() -> NodeJava.firstSuitable(List.of(old)))
                .hasMessageContainingAll("needs Java 25", old.toString(), "sluice.node.java");
    }

    private Path install(String name, String version) throws IOException {
        Path home = Files.createDirectories(dir.resolve(name));
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        return home;
    }
}
