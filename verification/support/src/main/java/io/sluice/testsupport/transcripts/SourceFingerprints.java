package io.sluice.testsupport.transcripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the sources of a script, and hashes each without its comments and its layout. */
final class SourceFingerprints {
    /** Literals are single tokens, so that their spaces and slashes count. */
    private static final Pattern JAVA_TOKEN = Pattern.compile(String.join(
            "|",
            "//.*",
            "/\\*(?s:.*?)\\*/",
            "\"\"\"(?:[^\"\\\\]++|\\\\(?s:.)|\"(?!\"\"))*+\"\"\"",
            "\"(?:[^\"\\\\]++|\\\\.)*+\"",
            "'(?:[^'\\\\]|\\\\.)++'",
            "\\w+",
            "\\+\\+",
            "--",
            "\\S"));

    private static final String LAUNCHER = "\"../benchmark/peers/";

    private final Path module;
    private final Map<String, String> byFileName = new TreeMap<>();

    private SourceFingerprints(Path module) {
        this.module = module;
    }

    /**
     * Returns a hash by file name. From the first source, it follows each name of a class in the same package, and each
     * path of a broker's launcher, so that no list of files can fall behind the code.
     */
    static Map<String, String> of(Path module, List<Path> sources) throws IOException {
        SourceFingerprints all = new SourceFingerprints(module);
        all.follow(sources.get(0));
        for (Path source : sources.subList(1, sources.size())) {
            all.add(source);
        }
        return all.byFileName;
    }

    /** Returns the tokens of the file. */
    private List<String> add(Path source) throws IOException {
        String name = source.getFileName().toString();
        String text = Files.readString(source);
        List<String> tokens = name.endsWith(".java") ? javaTokens(text) : shellLines(text);
        byFileName.put(name, hash(String.join("\n", tokens)));
        return tokens;
    }

    private void follow(Path source) throws IOException {
        if (byFileName.containsKey(source.getFileName().toString())) {
            return;
        }
        for (String token : add(source).stream().distinct().toList()) {
            if (token.startsWith(LAUNCHER)) {
                add(module.resolve(token.substring(1, token.length() - 1)));
            } else if (token.matches("[A-Z]\\w*") && Files.exists(source.resolveSibling(token + ".java"))) {
                follow(source.resolveSibling(token + ".java"));
            }
        }
    }

    private static List<String> javaTokens(String text) {
        return JAVA_TOKEN
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(token -> !token.startsWith("//") && !token.startsWith("/*"))
                .toList();
    }

    private static List<String> shellLines(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }
}
