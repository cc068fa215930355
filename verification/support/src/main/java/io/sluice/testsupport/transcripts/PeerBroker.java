package io.sluice.testsupport.transcripts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Another broker, in the version that the checkout pins.
 *
 * @param name as {@code build/tools.sh} takes it
 * @param installed whether that script has installed this very version
 */
record PeerBroker(String name, String version, boolean installed) {
    private static final Pattern CONDA_PACKAGE = Pattern.compile("rabbitmq-server=[\\d.]+");
    private static final Pattern DEPENDENCY = Pattern.compile(
            "<dependency>\\s*<groupId>[^<]*</groupId>\\s*<artifactId>([^<]*)</artifactId>\\s*<version>([^<]*)<");

    /** @param root of the checkout */
    static PeerBroker of(Path root, String name) throws IOException {
        if (name.equals("rabbitmq")) {
            String pinned = versions(root.resolve("build/tools.sh"), CONDA_PACKAGE, "$0");
            return new PeerBroker(name, pinned, has(root.resolve("target/tools/rabbitmq/installed"), pinned));
        }
        Path pom = root.resolve("verification/benchmark/peers/" + name + ".xml");
        return new PeerBroker(
                name,
                versions(pom, DEPENDENCY, "$1=$2"),
                has(root.resolve("target/" + name + "/installed"), Files.readString(pom)));
    }

    private static String versions(Path file, Pattern pin, String format) throws IOException {
        List<String> all = pin.matcher(Files.readString(file))
                .results()
                .map(each -> pin.matcher(each.group()).replaceFirst(format))
                .toList();
        if (all.isEmpty()) {
            throw new IOException(file + " pins no version: nothing in it matches " + pin);
        }
        return String.join(" ", all);
    }

    private static boolean has(Path file, String text) throws IOException {
        return Files.exists(file) && Files.readString(file).strip().equals(text.strip());
    }
}
