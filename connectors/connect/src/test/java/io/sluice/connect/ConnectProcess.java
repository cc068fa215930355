package io.sluice.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.JvmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** {@code sluice connect} in a JVM of its own. */
record ConnectProcess(Process process, Path log) implements AutoCloseable {
    static ConnectProcess start(Path folder, String url, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(JvmOptions.BRIEF);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of(arguments));
        Path log = Files.createTempFile(folder, "connect", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("SLUICE_URL", url);
        return new ConnectProcess(builder.start(), log);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void await(String... texts) throws Exception {
        Rig.eventually(() -> assertThat(output()).contains(texts));
    }

    void signal(String name) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Kills it. */
    @Override
    public void close() throws Exception {
        process.destroyForcibly().waitFor();
        LoggerFactory.getLogger(ConnectProcess.class).info("process {} wrote:\n{}", process.pid(), output());
    }
}
