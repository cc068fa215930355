package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of deletions that have a grace period. */
public final class GraceOptions {
    @Option(
            names = "--keep",
            paramLabel = "TIME",
            description = "the grace period in which you can undelete, up to 365d (default: 7d)")
    private @Nullable String keep;

    @Option(names = "--purge", description = "erase at once, without a grace period; this cannot be undone")
    private boolean purge;

    public String addTo(String path) {
        if (purge && keep != null) {
            throw CliException.usage("--purge erases without a grace period: give --keep or --purge, not both");
        }
        return keep == null
                ? DropOptions.with(path, "purge", purge)
                : DropOptions.with(path, "keepMs", Durations.toMs("--keep", keep));
    }
}
