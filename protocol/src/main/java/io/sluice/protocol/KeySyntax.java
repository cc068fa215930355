package io.sluice.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How a topic divides keys and filters into words. In both, {@code #} comes last and stands for any further words. */
public enum KeySyntax {
    /** The rule of {@link KeyFilter}. */
    DOTS(KeyFilter.SEPARATOR, "*"),
    /** Slashes separate, {@code +} stands for one word, and a leading wildcard does not match a leading {@code $}. */
    MQTT('/', "+");

    private static final int MAX_BYTES = 255;
    private static final int MAX_LEVELS = 32;
    private static final int MAX_SESSION_BYTES = 1024;
    private static final int MAX_SESSION_LEVELS = 256;
    /** Each level doubles the filters that a message may have to visit. */
    private static final int MAX_LEVELS_WITH_PLUS = 10;

    private final char separator;
    private final String anyWord;

    KeySyntax(char separator, String anyWord) {
        this.separator = separator;
        this.anyWord = anyWord;
    }

    public char separator() {
        return separator;
    }

    public boolean isAnyWord(String word) {
        return word.equals(anyWord);
    }

    public List<String> words(String filter) {
        return this == DOTS ? KeyFilter.words(filter) : List.of(filter.split("/", -1));
    }

    /** Whether a key that begins with this character matches only filters that name its first word. */
    public boolean hides(int firstChar) {
        return this == MQTT && firstChar == '$';
    }

    /** What is wrong with a filter, for people, or null. */
    public @Nullable String problem(String filter) {
        if (this == DOTS || filter.isEmpty() || filter.getBytes(UTF_8).length > MAX_BYTES) {
            return KeyFilter.problem(filter);
        }
        List<String> words = words(filter);
        if (words.size() > (words.contains(anyWord) ? MAX_LEVELS_WITH_PLUS : MAX_LEVELS)) {
            return "filter \"" + filter + "\" has " + words.size() + " levels; the maximum is " + MAX_LEVELS + ", or "
                    + MAX_LEVELS_WITH_PLUS + " with \"+\"";
        }
        return wildcardProblem(filter, words);
    }

    /** The same for a filter of an MQTT session, whose search is charged to its tenant. It may be as long as a key. */
    public static @Nullable String sessionProblem(String filter) {
        if (filter.isEmpty() || filter.getBytes(UTF_8).length > MAX_SESSION_BYTES) {
            return "a filter has 1 to " + MAX_SESSION_BYTES + " bytes";
        }
        List<String> words = MQTT.words(filter);
        return words.size() > MAX_SESSION_LEVELS
                ? "the filter has " + words.size() + " levels; the maximum is " + MAX_SESSION_LEVELS
                : MQTT.wildcardProblem(filter, words);
    }

    /** Whether a valid filter of MQTT matches more than its own text. */
    public static boolean hasWildcard(String filter) {
        return filter.indexOf('+') >= 0 || filter.endsWith(KeyFilter.ALL);
    }

    private @Nullable String wildcardProblem(String filter, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.contains(KeyFilter.ALL) && !(word.equals(KeyFilter.ALL) && i == words.size() - 1)) {
                return "filter \"" + filter + "\": \"#\" must be the last level";
            }
            if (word.contains(anyWord) && !isAnyWord(word)) {
                return "filter \"" + filter + "\": \"+\" stands for a whole level";
            }
        }
        return null;
    }

    /** @param words of a filter @param key empty for none */
    public boolean matches(List<String> words, String key) {
        if (!key.isEmpty()
                && hides(key.charAt(0))
                && (isAnyWord(words.get(0)) || words.get(0).equals(KeyFilter.ALL))) {
            return false;
        }
        int at = key.isEmpty() ? 1 : 0;
        for (String word : words) {
            if (word.equals(KeyFilter.ALL)) {
                return true;
            }
            int next = key.indexOf(separator, at);
            int end = next < 0 ? key.length() : next;
            if (at > end || !(isAnyWord(word) || end - at == word.length() && key.startsWith(word, at))) {
                return false;
            }
            at = end + 1;
        }
        return at > key.length();
    }

    /** Returns whether the filter {@code wide} matches every key that {@code narrow} matches. Both must be valid. */
    public boolean covers(String wide, String narrow) {
        List<String> outer = words(wide);
        List<String> inner = words(narrow);
        if (hides(narrow.charAt(0)) && !hides(wide.charAt(0))) {
            return false;
        }
        for (int i = 0; i < outer.size(); i++) {
            String word = outer.get(i);
            if (word.equals(KeyFilter.ALL)) {
                return true;
            } else if (i == inner.size()
                    || inner.get(i).equals(KeyFilter.ALL)
                    || !(isAnyWord(word) || word.equals(inner.get(i)))) {
                return false;
            }
        }
        return outer.size() == inner.size();
    }

    /** Its name in JSON and in the log. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalArgumentException for a label that this release does not know */
    static KeySyntax ofLabel(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }
}
