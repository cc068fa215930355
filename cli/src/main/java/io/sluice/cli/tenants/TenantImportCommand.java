package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.HoldExpiryOption;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.ProgressLine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Uploads the archive of a tenant. */
@Command(
        name = "import",
        description = {
            "Create a new tenant from a file that `tenant export` wrote.",
            "The whole file is checked first. An interrupted import leaves no data behind."
        })
final class TenantImportCommand implements Runnable {
    @Mixin
    private AdminOptions admin;

    @Mixin
    private HoldExpiryOption hold;

    @Option(names = "--file", required = true, paramLabel = "FILE", description = "the archive to import")
    private Path file = Path.of("");

    @Option(
            names = "--as",
            paramLabel = "TENANT",
            description = "name of the new tenant (default: the name in the archive)")
    private @Nullable String name;

    @Option(names = "--dry-run", description = "only check the file")
    private boolean dryRun;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        if (!Files.isRegularFile(file)) {
            throw new CliException(file + " is not a file: name an archive that `tenant export` wrote");
        }
        JsonNode checked = upload(true);
        JsonNode summary = dryRun ? checked : upload(false);
        admin.done(
                summary,
                ArchiveProgress.describe(dryRun ? "would import" : "imported", summary)
                        + HoldExpiryOption.describe(summary));
    }

    private JsonNode upload(boolean onlyCheck) {
        String as = name == null ? "" : "&as=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        ProgressLine line = new ProgressLine(spec.commandLine().getErr());
        try (InputStream in = Files.newInputStream(file)) {
            return admin.api()
                    .upload(
                            hold.addTo("/v1/imports?dryRun=" + onlyCheck + as),
                            new ArchiveProgress(in, line, onlyCheck ? "checking" : "importing", Files.size(file)));
        } catch (IOException e) {
            throw new CliException("cannot read " + file + ": check its permissions (" + e + ")");
        } catch (CliException e) {
            throw new CliException(Printer.plain(file + ": " + e.getMessage()));
        } finally {
            line.erase();
        }
    }
}
