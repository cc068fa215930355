package io.sluice.cli;

import picocli.CommandLine.Option;

/** The options of commands that can change the form of a queue. */
final class ChangeOptions {

    static final String DRY_RUN = "tell what would change, change nothing";

    @Option(names = "--dry-run", description = DRY_RUN)
    private boolean dryRun;

    @Option(names = "--force", description = "change the form of a queue even if that drops messages")
    private boolean force;

    /** Names only what is set, since older nodes refuse parameters that they do not know. */
    String query() {
        return force ? "?" + parameters() : query(dryRun);
    }

    static String query(boolean dryRun) {
        return dryRun ? "?dryRun=true" : "";
    }

    String parameters() {
        return "dryRun=" + dryRun + (force ? "&force=true" : "");
    }
}
