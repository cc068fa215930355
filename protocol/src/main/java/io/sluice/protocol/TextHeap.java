package io.sluice.protocol;

import org.jspecify.annotations.Nullable;

/** The heap that the characters of strings take. Replicas decide by these results, so they are part of the format. */
public final class TextHeap {
    private static final char MAX_LATIN_1 = 0xFF;

    private TextHeap() {}

    /** One byte for each character, or two if any character is beyond Latin-1, as the JVM stores it. Null takes 0. */
    public static int bytes(@Nullable String text) {
        if (text == null) {
            return 0;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > MAX_LATIN_1) {
                return 2 * text.length();
            }
        }
        return text.length();
    }

    public static long sum(Iterable<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += bytes(text);
        }
        return sum;
    }

    /** The name and the value of a presence's entry. An entry without a value does not exist, and takes 0. */
    public static int entryBytes(String name, @Nullable String value) {
        return value == null || value.isEmpty() ? 0 : bytes(name) + bytes(value);
    }
}
