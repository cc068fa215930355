package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.ProgressLine;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Downloads the archive of a tenant. */
@Command(
        name = "export",
        description = {
            "Write a tenant's definitions, API keys and messages to a file, while the tenant is in use.",
            "The file is not encrypted."
        })
final class TenantExportCommand implements Runnable {
    @Mixin
    private AdminOptions admin;

    @Parameters(paramLabel = "TENANT")
    private String tenant = "";

    @Option(
            names = "--file",
            required = true,
            paramLabel = "FILE",
            description = "the archive to write, which must not exist yet")
    private Path file = Path.of("");

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        if (Files.exists(file)) {
            throw new CliException(file + " exists: name a new file");
        }
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            throw new CliException(folder + " is not a directory that you can write to: name another file");
        }
        try {
            // Only its owner can read it.
            Path partial = Files.createTempFile(folder, ".sluice-export", ".part");
            partial.toFile().deleteOnExit();
            JsonNode summary = download(partial);
            Files.move(partial, file);
            admin.done(summary, ArchiveProgress.describe("exported", summary));
        } catch (IOException e) {
            throw new CliException("the export was interrupted (" + e.getMessage() + "), and " + file
                    + " was not written: look at the node's log, and export again");
        }
    }

    private JsonNode download(Path partial) throws IOException {
        HttpResponse<InputStream> response = admin.api().stream(AdminApi.path("tenants", tenant, "archive"));
        ProgressLine line = new ProgressLine(spec.commandLine().getErr());
        try (InputStream body = response.body();
                FileChannel out = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            JsonNode summary = AdminApi.JSON.readTree(response.headers()
                    .firstValue("Sluice-Summary")
                    .orElseThrow(() -> new IOException("the response is not an archive")));
            new ArchiveProgress(body, line, "exporting", summary.path("bytes").asLong())
                    .transferTo(Channels.newOutputStream(out));
            out.force(true);
            return summary;
        } finally {
            line.erase();
        }
    }
}
