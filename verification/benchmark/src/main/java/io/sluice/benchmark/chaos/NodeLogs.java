package io.sluice.benchmark.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the nodes of a run logged. */
final class NodeLogs {
    private static final Pattern ERROR = Pattern.compile("^\\S+ ERROR (.*)");
    private static final Pattern VARYING = Pattern.compile("[0-9a-f]*[0-9][0-9a-f]*");
    /** A disk that is full, fails or hangs ends the node, which says so. */
    private static final Pattern EXPECTED =
            Pattern.compile("No space left on device|made by chaos|has lasted longer than node.maxStallMs");

    private static final Pattern LINE = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT\\S+ [A-Z]+ .*");
    private static final Pattern THROWN = Pattern.compile("^[\\w.$]+(Exception|Error)\\b.*");

    private final Path folder;

    /** @param folder with a file for each node */
    NodeLogs(Path folder) {
        this.folder = folder;
    }

    /** Errors of one kind. */
    private static final class Errors {
        private final String first;
        private String thrown = "";
        private int count;

        Errors(String first) {
            this.first = first;
        }

        @Override
        public String toString() {
            return count + " times " + first + (thrown.isEmpty() ? "" : ": " + thrown);
        }
    }

    /** Lines of level ERROR that no fault explains: how many of each kind, and the first with what was thrown. */
    List<String> errors() throws IOException {
        Map<String, Errors> kinds = new LinkedHashMap<>();
        for (Path file : files()) {
            try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
                collect(file.getFileName() + ": ", lines, kinds);
            }
        }
        return kinds.values().stream()
                .map(Errors::toString)
                .filter(text -> !EXPECTED.matcher(text).find())
                .toList();
    }

    private static void collect(String node, BufferedReader lines, Map<String, Errors> kinds) throws IOException {
        Errors last = null;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            var error = ERROR.matcher(line);
            if (error.find() && !EXPECTED.matcher(line).find()) {
                String kind = VARYING.matcher(error.group(1)).replaceAll("#");
                last = kinds.computeIfAbsent(kind, none -> new Errors(node + error.group(1)));
                last.count++;
            } else if (LINE.matcher(line).matches()) {
                last = null;
            } else if (last != null
                    && last.thrown.isEmpty()
                    && THROWN.matcher(line).matches()) {
                last.thrown = line;
            }
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.toString().endsWith(".log")).sorted().toList();
        }
    }

    /** Moves them to where the next run leaves them alone. */
    void keepIn(Path other) throws IOException {
        Files.createDirectories(other);
        for (Path file : files()) {
            Files.move(file, other.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
