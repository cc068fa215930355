package io.sluice.app.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the control shard has decided about connections between nodes. A node keeps a copy in its data folder, since it
 * connects before it applies the log. Immutable.
 *
 * @param revoked fingerprints of the revoked certificates of nodes
 * @param plainGrid whether the grid still talks without TLS, for the nodes of an earlier release
 */
public record PeerTrustFile(Set<String> revoked, boolean plainGrid) {
    private static final String NAME = "peer-trust";
    private static final String REVOKED = "revoked ";
    private static final String PLAIN_GRID = "plain-grid";

    public PeerTrustFile {
        revoked = Set.copyOf(revoked);
    }

    /** Without a file nothing is revoked, and the grid requires TLS. */
    public static PeerTrustFile read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        Set<String> revoked = new TreeSet<>();
        boolean plainGrid = false;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : Set.<String>of()) {
            if (line.matches(REVOKED + "[0-9a-f]{64}")) {
                revoked.add(line.substring(REVOKED.length()));
            } else if (line.equals(PLAIN_GRID)) {
                plainGrid = true;
            } else {
                throw new IOException(file + " is damaged: copy it from another node, or delete it. Without it, this"
                        + " node trusts revoked certificates until it has caught up");
            }
        }
        return new PeerTrustFile(revoked, plainGrid);
    }

    public void write(Path folder) throws IOException {
        String lines =
                revoked.stream().sorted().map(each -> REVOKED + each + "\n").collect(Collectors.joining());
        DurableFile.write(folder.resolve(NAME), plainGrid ? PLAIN_GRID + "\n" + lines : lines);
    }
}
