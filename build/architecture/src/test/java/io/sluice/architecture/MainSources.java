package io.sluice.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the source of a shipped class by the name that a marker in the manual gives it.
 *
 * <p>The name is a simple class name. Class names are unique only within a module, so the module's directory may come
 * first, as in {@code adapters/mqtt/Session}. The checks read source files, since the classes of the connectors cannot
 * be loaded without their libraries.
 */
final class MainSources {
    private static final String MAIN = "/src/main/java/";
    private static final Pattern SKIPPED =
            Pattern.compile("\\..*|target|node_modules|data|releases|venv|verification|test|resources");
    private static final Pattern LITERAL_OR_COMMENT = Pattern.compile(
            "(?s)(\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\]++)*+\"|'(?:\\\\.|[^'\\\\])')|/\\*.*?\\*/|//[^\n]*");

    private final Path root;
    private final List<String> files = new ArrayList<>();

    MainSources(Path root) {
        this.root = root.toAbsolutePath().normalize();
        collect(this.root);
    }

    private void collect(Path directory) {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                String path = root.relativize(child).toString();
                if (path.contains(MAIN) && path.endsWith(".java")) {
                    files.add(path);
                } else if (Files.isDirectory(child)
                        && (path.contains(MAIN)
                                || !SKIPPED.matcher(child.getFileName().toString())
                                        .matches())) {
                    collect(child);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the source of a top-level class, without its comments.
     *
     * @throws IllegalArgumentException with a remedy, unless exactly one class has the name
     */
    String code(String name) {
        String simpleName = name.substring(name.lastIndexOf('/') + 1);
        List<String> found = files.stream()
                .filter(file -> file.endsWith("/" + simpleName + ".java"))
                .filter(file -> name.equals(simpleName) || name.equals(qualified(file, simpleName)))
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("there is no class " + name + ": correct the marker");
        } else if (found.size() > 1) {
            throw new IllegalArgumentException("several modules have a class " + name + ": write one of "
                    + found.stream().map(file -> qualified(file, simpleName)).toList());
        }
        try {
            return LITERAL_OR_COMMENT
                    .matcher(Files.readString(root.resolve(found.get(0))))
                    .replaceAll(match -> match.group(1) == null ? "" : Matcher.quoteReplacement(match.group()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the string literals of each file that have several words, by the file's path. */
    Map<String, List<String>> texts() throws IOException {
        Map<String, List<String>> texts = new TreeMap<>();
        for (String file : files) {
            texts.put(
                    file,
                    LITERAL_OR_COMMENT
                            .matcher(Files.readString(root.resolve(file)))
                            .results()
                            .map(match -> match.group(1))
                            .filter(literal -> literal != null && literal.contains(" "))
                            .toList());
        }
        return texts;
    }

    private static String qualified(String file, String simpleName) {
        return file.substring(0, file.indexOf(MAIN)) + "/" + simpleName;
    }
}
