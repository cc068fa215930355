package io.sluice.benchmark.chaos.disk;

import io.sluice.local.LocalNodeSpec;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Gives nodes {@link FaultyFiles} as their disk. */
public final class FaultyDisks {
    private FaultyDisks() {}

    public static LocalNodeSpec under(LocalNodeSpec node) {
        Path own = Path.of(URI.create(FaultyFiles.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        return new LocalNodeSpec(
                        node.classPath() + File.pathSeparator + own,
                        node.heap(),
                        node.data(),
                        node.jvmFlags(),
                        node.flags(),
                        node.prefix())
                .withJvmFlags(List.of("-Dsluice.fileLayer=" + FaultyFiles.class.getName()));
    }
}
