package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;
import java.util.List;
import java.util.Locale;

/** The tokens of a selector, one after the other. */
final class SelectorTokens {
    private static final List<String> KEYWORDS =
            List.of("AND", "OR", "NOT", "BETWEEN", "IN", "LIKE", "ESCAPE", "IS", "NULL", "TRUE", "FALSE", "XPATH");
    private static final List<String> SYMBOLS =
            List.of("<>", "<=", ">=", "=", "<", ">", "+", "-", "*", "/", "(", ")", ",");
    private static final int SHOWN_CHARS = 24;

    enum Kind {
        SYMBOL,
        NAME,
        TEXT,
        NUMBER,
        END
    }

    private final String source;
    private final int mostCount;
    private Kind kind = Kind.END;
    private String value = "";
    private int start;
    private int end;
    private int count;

    SelectorTokens(String source, boolean large) {
        if (!large && source.length() > Selector.MAX_CHARS) {
            throw new IllegalArgumentException(
                    "the selector has " + source.length() + " characters: shorten it to " + Selector.MAX_CHARS);
        }
        // Frames and commands escape these two.
        long bytes = ByteBufUtil.utf8Bytes(source)
                + source.chars().filter(c -> c == '\\' || c == '\n').count();
        if (bytes > Selector.MAX_LARGE_BYTES) {
            throw new IllegalArgumentException(
                    "the selector has " + bytes + " bytes: shorten it to " + Selector.MAX_LARGE_BYTES);
        }
        this.mostCount = large ? Selector.MAX_LARGE_TOKENS : Selector.MAX_TOKENS;
        this.source = source;
        advance();
    }

    Kind kind() {
        return kind;
    }

    int count() {
        return count;
    }

    /** Where the current token begins. */
    int start() {
        return start;
    }

    /** Returns the current token without its quotes, and goes to the next. */
    String take() {
        String taken = value;
        advance();
        return taken;
    }

    /** Passes this symbol or keyword if it comes next. */
    boolean accept(String symbol) {
        boolean found = kind == Kind.SYMBOL && value.equals(symbol);
        if (found) {
            advance();
        }
        return found;
    }

    void expect(String symbol) {
        if (!accept(symbol)) {
            throw error("expected " + symbol);
        }
    }

    IllegalArgumentException error(String problem) {
        return error(start, problem);
    }

    IllegalArgumentException error(int at, String problem) {
        return new IllegalArgumentException("selector, " + place(source, at) + ": " + problem);
    }

    static String place(String text, int at) {
        return at >= text.length()
                ? "at its end"
                : "at character " + (at + 1) + " (" + text.substring(at, Math.min(text.length(), at + SHOWN_CHARS))
                        + ")";
    }

    private void advance() {
        while (end < source.length() && source.charAt(end) <= ' ') {
            end++;
        }
        start = end;
        if (start == source.length()) {
            kind = Kind.END;
            return;
        }
        if (++count > mostCount) {
            throw error("more than " + mostCount + " tokens; shorten it");
        }
        char first = source.charAt(start);
        if (first == '\'' || first == '"') {
            readQuoted(first);
        } else if (SelectorNumbers.end(source, start) > start) {
            readNumber();
        } else if (isInName(start)) {
            readName();
        } else {
            kind = Kind.SYMBOL;
            value = SYMBOLS.stream()
                    .filter(symbol -> source.startsWith(symbol, start))
                    .findFirst()
                    .orElseThrow(() -> error(
                            "unknown operator; use =, <>, AND, OR or NOT, or put the header's name in double quotes"));
            end += value.length();
        }
    }

    private void readQuoted(char quote) {
        String one = String.valueOf(quote);
        do {
            end = source.indexOf(quote, end + 1) + 1;
            if (end == 0) {
                throw error("add the closing " + quote);
            }
        } while (source.startsWith(one, end));
        kind = quote == '"' ? Kind.NAME : Kind.TEXT;
        value = source.substring(start + 1, end - 1).replace(one + one, one);
    }

    private void readNumber() {
        end = SelectorNumbers.end(source, start);
        kind = Kind.NUMBER;
        value = source.substring(start, end);
        if (end < source.length() && "lLfFdD".indexOf(source.charAt(end)) >= 0) {
            end++;
        }
        if (isInName(end)) {
            throw error("expected a decimal number; put a text in single quotes");
        }
    }

    private void readName() {
        while (isInName(end)) {
            end++;
        }
        String name = source.substring(start, end);
        String upper = name.chars().allMatch(c -> c < 0x80) ? name.toUpperCase(Locale.ROOT) : name;
        kind = KEYWORDS.contains(upper) ? Kind.SYMBOL : Kind.NAME;
        value = kind == Kind.SYMBOL ? upper : name;
    }

    private boolean isInName(int at) {
        char c = at < source.length() ? source.charAt(at) : ' ';
        return isLetterOrDigit(c) || c == '$';
    }

    /** Typographic quotes and spaces are none, so that a selector pasted from a document gets an error. */
    static boolean isLetterOrDigit(char c) {
        return c < 0x80 ? Character.isLetterOrDigit(c) || c == '_' : c >= 0xC0 && (c < 0x2000 || c > 0x3000);
    }
}
