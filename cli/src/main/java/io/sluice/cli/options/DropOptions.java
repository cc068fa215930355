package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that can drop messages. */
public final class DropOptions {
    public static final String YES = "confirm the action; required unless this is a dry run";

    static final String KEEP_MESSAGES = "reject the change if it drops messages";

    @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN)
    private boolean dryRun;

    @Option(names = "--keep-messages", description = KEEP_MESSAGES)
    private boolean keepMessages;

    /** Adds only what is set, since older nodes refuse parameters that they do not know. */
    public String addTo(String path) {
        return with(with(path, "dryRun", dryRun), "keepMessages", keepMessages);
    }

    /** The same for a command that needs {@code --yes}. */
    public String addTo(String path, boolean yes) {
        if (!yes && !dryRun) {
            throw CliException.usage("Missing required option: '--yes'; --dry-run shows what it would drop");
        }
        return addTo(path);
    }

    /** The path with one more parameter, unless its value is null or false. */
    public static String with(String path, String name, @Nullable Object value) {
        return value == null || value.equals(false)
                ? path
                : path + (path.contains("?") ? "&" : "?") + name + "="
                        + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
    }
}
