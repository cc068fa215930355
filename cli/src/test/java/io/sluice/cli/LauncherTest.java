package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code sluice} in an installation whose Java is a shell script. */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
    @TempDir
    Path dir;

    @BeforeEach
    void install() throws IOException {
        Files.copy(Path.of("..", "sluice"), dir.resolve("sluice"));
        Files.createDirectory(dir.resolve("lib"));
        Files.createFile(dir.resolve("lib/sluice-app-1.jar"));
        Files.createFile(dir.resolve("lib/sluice-cli-1.jar"));
        Files.createDirectories(dir.resolve("java/bin"));
        Files.writeString(dir.resolve("java/release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    /** What the launcher prints with this Java. */
    private String run(String java, String shellLine) throws Exception {
        Path program = Files.writeString(dir.resolve("java/bin/java"), "#!/bin/sh\n" + java + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", shellLine).directory(dir.toFile());
        builder.environment().put("JAVA_HOME", dir.resolve("java").toString());
        // Not a pipe: the launcher may end before anything is written to it.
        builder.redirectInput(
                Files.writeString(dir.resolve("input"), "from the terminal").toFile());
        Process process = builder.redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return out;
    }

    @Test
    void leavesNoStandardStreamToTheFilesOfTheVirtualMachine() throws Exception {
        String java = "exec 3>streams; for i in 0 1 2; do [ -e /dev/fd/$i ] && echo open >&3; done; cat >&3; echo x";
        run(java, "sh ./sluice publish a/b <&- >&- 2>&-");
        assertThat(Files.readString(dir.resolve("streams"))).isEqualTo("open\nopen\nopen\n");
        run("echo lost || echo refused >written", "sh ./sluice consume a/b >&-");
        assertThat(dir.resolve("written"))
                .as("what is written to a closed output")
                .hasContent("refused");
        assertThat(run("cat", "sh ./sluice publish a/b")).isEqualTo("from the terminal");
    }

    @Test
    void printsTheOptionsThatItGivesANode() throws Exception {
        String prints = "echo \"$@\"";
        String options = run(prints, "sh ./sluice jvm-options").strip();
        assertThat(options).contains("+UseShenandoahGC", "+ExitOnOutOfMemoryError");
        assertThat(run(prints, "sh ./sluice up")).contains(options);
        assertThat(run(prints, "sh ./sluice jvm-options --help")).contains("print the options");
    }

    @Test
    void givesANodeOneCollectorThatItsJavaHas() throws Exception {
        String prints = "echo \"$@\"";
        String lacksShenandoah = "case \"$*\" in *Shenandoah*) exit 1 ;; esac; " + prints;
        assertThat(run(prints, "sh ./sluice up")).contains("+UseShenandoahGC").doesNotContain("G1");
        assertThat(run(lacksShenandoah, "sh ./sluice up")).contains("+UseG1GC");
        assertThat(run(prints, "SLUICE_JAVA_OPTS='-XX:+UseZGC -Da=b' sh ./sluice up"))
                .contains("+UseZGC")
                .doesNotContain("Shenandoah", "G1");
        assertThat(run(prints, "JAVA_TOOL_OPTIONS=-XX:+UseZGC sh ./sluice up")).doesNotContain("Shenandoah", "G1");
        assertThat(run(prints, "SLUICE_JAVA_OPTS='-XX:+UseNUMA -XX:+DisableExplicitGC' sh ./sluice up"))
                .contains("+UseShenandoahGC");
    }

    @Test
    void aShortCommandTakesTheCollectorThatWasChosen() throws Exception {
        assertThat(run("echo \"$@\"", "sh ./sluice node status")).contains("+UseSerialGC");
        assertThat(run("echo \"$@\"", "SLUICE_JAVA_OPTS=-XX:+UseZGC sh ./sluice node status"))
                .contains("+UseZGC")
                .doesNotContain("Serial");
    }

    @Test
    void onlyANodeOpensThePortForJmx() throws Exception {
        String prints = "echo \"$@ $JAVA_TOOL_OPTIONS\"";
        String options = "SLUICE_JAVA_OPTS='-Dcom.sun.management.jmxremote.port=9 -Da=b'"
                + " JAVA_TOOL_OPTIONS='-Dc=d -javaagent:/jmx_prometheus_javaagent.jar=9:x.yaml'";

        assertThat(run(prints, options + " sh ./sluice up")).contains("jmxremote.port", "jmx_prometheus");
        assertThat(run(prints, options + " sh ./sluice node status"))
                .contains("-Da=b", "-Dc=d")
                .doesNotContain("jmx");
    }

    @Test
    void classesAreKeptOnlyForAJavaThatCanUseThem() throws Exception {
        String prints = "echo \"$@\"";
        String madeByJlink = "case \"$*\" in *-Xshare:on*) exit 1 ;; esac; " + prints;
        assertThat(run(madeByJlink, "sh ./sluice up")).doesNotContain("ArchiveClassesAtExit");
        String archive = "lib/" + dir.getFileName() + "-java25.jsa";
        assertThat(run(prints, "touch -t 200001010000 lib/*.jar; touch " + archive + "; sh ./sluice up"))
                .contains("SharedArchiveFile");
        Files.writeString(dir.resolve("java/release"), "JAVA_VERSION=\"25.0.2\"\n");
        assertThat(run(prints, "sh ./sluice up")).contains("ArchiveClassesAtExit");
    }

    /** The launcher has the list itself, so that help needs neither Java nor a build. */
    @Test
    void helpListsExactlyTheCommandsThatExist() throws Exception {
        String list = run("exit 1", "sh ./sluice --help").split("\nSTART|\nENVIRONMENT")[1];
        Set<String> listed = new HashSet<>(Set.of("help"));
        Pattern.compile("(?:\n  |\\| )([a-z-]+)").matcher(list).results().forEach(name -> listed.add(name.group(1)));

        assertThat(listed)
                .hasSameElementsAs(
                        CompletionCommand.allCommands().getSubcommands().keySet());
    }

    @Test
    void theFirstBuildNamesEachModuleInFull() throws Exception {
        Files.copy(
                Path.of("..", "build", "package.sh"),
                Files.createDirectory(dir.resolve("build")).resolve("package.sh"));
        Files.writeString(dir.resolve("mvnw"), """
                #!/bin/sh
                echo '[INFO] Building Sluice 1.0.0                        [1/3]'
                echo '[INFO] Building Sluice gateway 1.0.0                [2/3]'
                echo '[INFO] Building Sluice gateway for AMQP 1.0 1.0.0   [3/3]'
                """);

        assertThat(run("", "chmod +x mvnw; bash build/package.sh app Java"))
                .endsWith("  [1/3] parent\n  [2/3] gateway\n  [3/3] gateway for AMQP 1.0\n");
    }

    @Test
    void helpFindsTheCommandsOfTheNodeToo() throws Exception {
        String java = "for word; do last=\"$before $word\" before=$word; done; echo \"$last\"";
        assertThat(run(java, "sh ./sluice help up")).isEqualTo("up --help\n");
    }
}
