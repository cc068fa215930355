package io.sluice.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the Java that runs a node. The tests of an application may run on an older one. */
final class NodeJava {
    private static final int NEEDED = 25;
    private static final String PROPERTY = "sluice.node.java";
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"?(\\d{1,4})");

    private NodeJava() {}

    /** @throws IllegalStateException if no Java is new enough */
    static Path home() {
        String named = System.getProperty(PROPERTY, "");
        if (!named.isEmpty()) {
            return firstSuitable(List.of(Path.of(named)));
        }
        Path own = Path.of(System.getProperty("java.home"));
        return Runtime.version().feature() >= NEEDED ? own : firstSuitable(candidates(own));
    }

    /** Returns {@code JAVA_HOME}, and the Javas that are installed beside this one. */
    static List<Path> candidates(Path own) {
        List<Path> homes = new ArrayList<>();
        String variable = System.getenv("JAVA_HOME");
        if (variable != null && !variable.isEmpty()) {
            homes.add(Path.of(variable));
        }
        // On macOS, a Java's home is two levels inside its installation.
        Path inside = Path.of(own.endsWith("Contents/Home") ? "Contents/Home" : "");
        Path installations = own.resolve(own.endsWith("Contents/Home") ? "../../.." : "..");
        try (Stream<Path> neighbours = Files.list(installations.normalize())) {
            neighbours.sorted().forEach(each -> homes.add(each.resolve(inside)));
        } catch (IOException unreadable) {
            homes.add(own);
        }
        return homes;
    }

    static Path firstSuitable(List<Path> homes) {
        return homes.stream()
                .filter(home -> featureOf(home) >= NEEDED)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("a Sluice node needs Java " + NEEDED
                        + " or newer, which is in none of " + homes + ". Install it, and set the system property "
                        + PROPERTY + " to its directory."));
    }

    /** Returns 0 for a directory without a Java. */
    private static int featureOf(Path home) {
        try {
            Matcher version = VERSION.matcher(Files.readString(home.resolve("release"), StandardCharsets.ISO_8859_1));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException noJava) {
            return 0;
        }
    }
}
