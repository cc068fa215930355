package io.sluice.app.offline;

import io.sluice.archive.BackupStore;
import io.sluice.tenantmanager.api.ClusterMap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The arguments of {@code restore} and {@code recover}: folders to read, the new folder, and options. */
public record RebuildOptions(List<String> sources, Path to, Map<String, String> options) {
    private static final String NAME = "[a-z0-9][a-z0-9._-]{0,63}";

    /** @throws IllegalArgumentException that says what is wrong */
    public static RebuildOptions parse(String command, List<String> args) {
        boolean restore = command.equals("restore");
        List<String> folders = new ArrayList<>();
        Map<String, String> options = new HashMap<>();
        for (var next = args.iterator(); next.hasNext(); ) {
            String arg = next.next();
            String[] pair = arg.split("=", 2);
            if (arg.equals("--new-secret")
                    || arg.equals("--hold-expiry")
                    || (!restore && arg.equals("--accept-loss"))) {
                options.put(arg, "");
            } else if (pair[0].matches("--(nodes|replicas|secret|cluster-name" + (restore ? "|id)" : ")"))) {
                require(pair.length == 2 || next.hasNext(), arg + " needs a value");
                options.put(pair[0], pair.length == 2 ? pair[1] : next.next());
            } else {
                require(!arg.startsWith("-") && !arg.isEmpty(), "'" + arg + "' is neither a directory nor an option");
                require(
                        !BackupStore.isUrl(arg) || (restore && folders.isEmpty()),
                        "only the backups of restore can be a URL: name a directory");
                folders.add(arg);
            }
        }
        require(
                restore ? folders.size() == 2 : folders.size() >= 2,
                "name the directory to read, then a new directory");
        Path to = Path.of(folders.remove(folders.size() - 1));
        RebuildOptions parsed = new RebuildOptions(folders, to, options);
        parsed.check();
        return parsed;
    }

    private void check() {
        List<String> nodes = nodes(List.of("n1"));
        nodes.forEach(node -> require(node.matches(NAME), "--nodes: '" + node + "' is not a node id, such as n1"));
        require(Set.copyOf(nodes).size() == nodes.size(), "--nodes names a node twice");
        require(nodes.size() != 2, "--nodes: two nodes are less available than one: name one, or three or more");
        require(options.getOrDefault("--replicas", "3").matches("[1-7]"), "--replicas must be 1 to 7");
        require(cluster("sluice").matches(NAME), "--cluster-name must match " + NAME);
        require(!has("--secret") || !has("--new-secret"), "give either --secret or --new-secret");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** The sources that are folders. */
    List<Path> from() {
        return sources.stream()
                .filter(source -> !BackupStore.isUrl(source))
                .map(Path::of)
                .toList();
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    /** Sorted. */
    List<String> nodes(List<String> former) {
        String named = options.get("--nodes");
        return named == null ? former : Stream.of(named.split(",", -1)).sorted().toList();
    }

    String cluster(String former) {
        return options.getOrDefault("--cluster-name", former);
    }

    /** As before; a node that was alone grows to three replicas. */
    int replicaCount(ClusterMap former) {
        int before = former.members().size() == 1
                ? 3
                : former.replicas().stream().mapToInt(List::size).max().orElse(3);
        return Integer.parseInt(options.getOrDefault("--replicas", String.valueOf(before)));
    }
}
