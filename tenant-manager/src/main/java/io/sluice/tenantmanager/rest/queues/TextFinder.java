package io.sluice.tenantmanager.rest.queues;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Searches messages for a text, ignoring case, for {@link MessageSearch}. A tenant chooses both the text and the
 * messages, and its rate limit counts only their bytes. So the search must take linear time, and uses the algorithm of
 * Knuth, Morris and Pratt. Immutable.
 */
final class TextFinder {
    private static final int CHUNK_CHARS = 1_024;

    private final char[] wanted;
    /** For each number of matched characters, how many of them still match after a mismatch. */
    private final int[] fallback;

    TextFinder(String text) {
        wanted = new char[text.length()];
        fallback = new int[text.length() + 1];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = fold(text.charAt(i));
            fallback[i + 1] = i == 0 ? 0 : advance(fallback[i], wanted[i]);
        }
    }

    boolean isIn(String text) {
        return scan(0, text) == wanted.length;
    }

    /** Returns whether the UTF-8 bytes contain the text. Bytes that are not valid UTF-8 may surround it. */
    boolean isIn(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
        ByteBuffer rest = bytes.duplicate();
        CharBuffer chunk = CharBuffer.allocate(CHUNK_CHARS);
        int matched = 0;
        while (rest.hasRemaining() && matched < wanted.length) {
            decoder.decode(rest, chunk.clear(), true);
            matched = scan(matched, chunk.flip());
        }
        return matched == wanted.length;
    }

    private int scan(int matchedBefore, CharSequence text) {
        int matched = matchedBefore;
        for (int i = 0; i < text.length() && matched < wanted.length; i++) {
            matched = advance(matched, fold(text.charAt(i)));
        }
        return matched;
    }

    private int advance(int matched, char next) {
        int at = matched;
        while (at > 0 && wanted[at] != next) {
            at = fallback[at];
        }
        return wanted[at] == next ? at + 1 : 0;
    }

    private static char fold(char letter) {
        return Character.toLowerCase(Character.toUpperCase(letter));
    }
}
