package io.sluice.local;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Starts the process of a {@link LocalNode}. */
@FunctionalInterface
public interface NodeLauncher {
    /** Gives each node a JVM of its own. */
    NodeLauncher CHILD = (spec, logFile) -> new ProcessBuilder(spec.command())
            .redirectError(ProcessBuilder.Redirect.appendTo(logFile.toFile()))
            .start();

    /** Returns at once. The process appends its log to the file, and prints its ready line when it serves. */
    Process launch(LocalNodeSpec spec, Path logFile) throws IOException;

    /** Gets a line every five seconds while a start lasts, and logs it. */
    default void report(String progress) {
        System.getLogger(NodeLauncher.class.getName()).log(System.Logger.Level.INFO, progress);
    }

    /** This launcher, with another receiver of those lines. */
    default NodeLauncher reportingTo(Consumer<String> lines) {
        return new NodeLauncher() {
            @Override
            public Process launch(LocalNodeSpec spec, Path logFile) throws IOException {
                return NodeLauncher.this.launch(spec, logFile);
            }

            @Override
            public void report(String progress) {
                lines.accept(progress);
            }
        };
    }
}
