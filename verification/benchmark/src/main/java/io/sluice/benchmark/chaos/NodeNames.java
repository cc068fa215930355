package io.sluice.benchmark.chaos;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The names by which the nodes of a run find each other: a hosts file that only they see. */
final class NodeNames {
    private final Path file;

    NodeNames(Path folder) {
        this.file = folder.resolve("hosts");
    }

    static String of(int node) {
        return "n" + (node + 1) + ".chaos.test";
    }

    /** Words before a node's command line. They need the mount namespace that {@code ip netns exec} makes. */
    List<String> prefix() {
        return List.of("sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", file.toString());
    }

    /** Rewrites the file in place and with the same length, so that a node never reads an empty one. */
    void publish(List<String> addresses) throws IOException {
        StringBuilder lines = new StringBuilder(
                "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName() + "\n");
        for (int node = 0; node < addresses.size(); node++) {
            lines.append("%-15s %s%n".formatted(addresses.get(node), of(node)));
        }
        Files.writeString(file, lines, StandardCharsets.US_ASCII, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}
