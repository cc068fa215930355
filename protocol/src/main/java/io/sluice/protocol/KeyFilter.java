package io.sluice.protocol;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule for filters of subscriptions: words separated by dots, which a message's key must have.
 *
 * <p>{@code *} stands for exactly one word. {@code #} stands for any number of words, also none, and comes last. So
 * {@code orders.*.created} matches {@code orders.eu.created}, and {@code orders.#} matches that and {@code orders}.
 */
public final class KeyFilter {
    /** Matches every message, also those without a key. */
    public static final String ALL = "#";

    public static final char SEPARATOR = '.';

    private static final String ANY_WORD = "*";
    private static final int MAX_BYTES = 255;
    /** More would make a message expensive to match. */
    private static final int MAX_WORDS = 10;

    private static final int MAX_ANY_WORDS = 4;

    private KeyFilter() {}

    /** What is wrong with a filter, for people, or null. */
    public static @Nullable String problem(String filter) {
        if (filter.isEmpty() || filter.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            return "a filter has 1 to " + MAX_BYTES + " bytes; \"#\" matches every message";
        }
        List<String> words = words(filter);
        if (words.size() > MAX_WORDS) {
            return "filter \"" + filter + "\" has " + words.size() + " words; the maximum is " + MAX_WORDS;
        }
        if (words.stream().filter(KeyFilter::isAnyWord).count() > MAX_ANY_WORDS) {
            return "filter \"" + filter + "\" has more than " + MAX_ANY_WORDS + " of \"*\"";
        }
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.contains("#") && !(word.equals(ALL) && i == words.size() - 1)) {
                return "filter \"" + filter + "\": \"#\" must be the last word";
            }
            if (word.contains(ANY_WORD) && !isAnyWord(word)) {
                return "filter \"" + filter + "\": \"*\" stands for a whole word";
            }
        }
        return null;
    }

    public static List<String> words(String filter) {
        return List.of(filter.split("\\.", -1));
    }

    public static boolean isAnyWord(String word) {
        return word.equals(ANY_WORD);
    }

    /** @param words of a filter @param key empty for none */
    public static boolean matches(List<String> words, String key) {
        return KeySyntax.DOTS.matches(words, key);
    }
}
