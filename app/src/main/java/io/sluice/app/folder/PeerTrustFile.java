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
 */
public record PeerTrustFile(Set<String> revoked, GridPort grid) {
    private static final String NAME = "peer-trust";
    private static final String REVOKED = "revoked ";
    private static final String GRID = "grid ";

    /** What the grid's port requires. The names are stored. */
    public enum GridPort {
        /** It also talks without TLS, for the nodes of an earlier release. */
        OPEN,
        /** It requires TLS, unless the cluster turns out to have a node of an earlier release. */
        TLS,
        /** No node of an earlier release can enter any more. */
        TLS_FOR_GOOD
    }

    public PeerTrustFile {
        revoked = Set.copyOf(revoked);
    }

    public boolean plainGrid() {
        return grid == GridPort.OPEN;
    }

    /** Without a file nothing is revoked, and the grid requires TLS. */
    public static PeerTrustFile read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        Set<String> revoked = new TreeSet<>();
        GridPort grid = GridPort.TLS;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : Set.<String>of()) {
            if (line.matches(REVOKED + "[0-9a-f]{64}")) {
                revoked.add(line.substring(REVOKED.length()));
            } else if (line.matches(GRID + "(OPEN|TLS|TLS_FOR_GOOD)")) {
                grid = GridPort.valueOf(line.substring(GRID.length()));
            } else {
                throw new IOException(file + " is damaged: copy it from another node, or delete it. Without it, this"
                        + " node trusts revoked certificates until it has caught up");
            }
        }
        return new PeerTrustFile(revoked, grid);
    }

    public void write(Path folder) throws IOException {
        String lines =
                revoked.stream().sorted().map(each -> REVOKED + each + "\n").collect(Collectors.joining());
        DurableFile.write(folder.resolve(NAME), GRID + grid + "\n" + lines);
    }
}
