package io.sluice.testsupport.transcripts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The lines that the clients of some scripts have noted about one broker.
 *
 * <p><i>Invariants:</i> A script that has failed runs no further part, and does not stop the other scripts.
 *
 * <p><i>Confined to:</i> the test's thread, apart from the parts that {@link #playSideBySide} runs.
 */
public final class Transcript {
    private static final int MAX_THREAD_COUNT = 24;
    private static final String HEADING = "== ";

    /** Characters that would end a line, look like a heading or an escape, or be trimmed by an editor. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]|^=|\\\\(?=u)| \\z");

    private static final Pattern ESCAPE = Pattern.compile("\\\\u(\\p{XDigit}{4})");

    private final Map<String, List<String>> notes = new TreeMap<>();
    private final Map<String, Throwable> failures = new ConcurrentSkipListMap<>();

    /** Adds a script, which goes on to append to {@code lines}. Returns that list. */
    public List<String> add(String script, List<String> lines) {
        if (notes.putIfAbsent(script, lines) != null) {
            throw new IllegalArgumentException("the transcript already has the script " + script);
        }
        return lines;
    }

    /** Runs a part of a script, and keeps its failure for the comparison. */
    public void play(String script, Executable part) {
        if (!failures.containsKey(script)) {
            try {
                part.execute();
            } catch (Throwable e) {
                failures.put(script, e);
            }
        }
    }

    /** Runs a part of each script at the same time, so that their delays pass together. */
    public <S> void playSideBySide(Map<String, S> scripts, ThrowingConsumer<S> part) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(MAX_THREAD_COUNT);
        try {
            threads.invokeAll(scripts.entrySet().stream()
                    .map(each -> Executors.callable(() -> play(each.getKey(), () -> part.accept(each.getValue()))))
                    .toList());
        } finally {
            threads.shutdownNow();
        }
    }

    /** The names of the scripts. */
    public Set<String> scripts() {
        return notes.keySet();
    }

    /** The lines of one script. */
    public List<String> lines(String script) {
        return Objects.requireNonNull(notes.get(script), script);
    }

    /** The lines of all scripts. */
    public List<String> lines() {
        return notes.values().stream().flatMap(List::stream).toList();
    }

    Map<String, Throwable> failures() {
        return failures;
    }

    /** The lines of a file, without its header. */
    List<String> encode() {
        List<String> text = new ArrayList<>();
        notes.forEach((script, lines) -> {
            text.add(HEADING + script);
            lines.forEach(line -> text.add(escape(line)));
        });
        return text;
    }

    static Transcript decode(List<String> text) {
        Transcript transcript = new Transcript();
        List<String> lines = new ArrayList<>();
        for (String line : text) {
            if (line.startsWith(HEADING)) {
                lines = transcript.add(line.substring(HEADING.length()), new ArrayList<>());
            } else {
                lines.add(unescape(line));
            }
        }
        return transcript;
    }

    private static String escape(String line) {
        return UNSAFE.matcher(line)
                .replaceAll(unsafe -> "\\\\u%04x".formatted((int) unsafe.group().charAt(0)));
    }

    private static String unescape(String line) {
        return ESCAPE.matcher(line)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
}
