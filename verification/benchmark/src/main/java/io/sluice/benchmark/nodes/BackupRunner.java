package io.sluice.benchmark.nodes;

import io.sluice.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Takes backups as an operator does, and keeps the newest two in a folder. */
public record BackupRunner(String launcher, Path folder) implements AutoCloseable {
    private static final int PATIENCE_MINUTES = 30;

    public void take(LocalNode node) throws IOException, InterruptedException {
        Path output = Files.createDirectories(folder).resolve("output");
        List<String> command = List.of(
                launcher,
                "backup",
                folder.resolve("backups").toString(),
                "--keep=2",
                "--server=" + node.http(),
                "--data=" + node.data());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!process.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException(command + " failed: " + Files.readString(output));
            }
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    public void close() throws IOException {
        Server.delete(folder);
    }
}
