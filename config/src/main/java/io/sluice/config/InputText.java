package io.sluice.config;

/** Removes what editors, shells and vaults add around a value, and checks the remaining text. */
public final class InputText {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final int MAX_HEADER_CHARACTER = 0xFF;

    private InputText() {}

    /** Returns the text without a byte order mark, and without the blanks and line ends around it. */
    public static String trim(String text) {
        return withoutMark(text.strip()).strip();
    }

    /** Returns the text without a byte order mark and final line ends. Blanks stay, since a password may have them. */
    public static String withoutLineEnd(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return end == 0 ? text : withoutMark(text.substring(0, end));
    }

    /** Returns whether an HTTP header can carry the text. */
    public static boolean fitsHeader(String text) {
        return text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7F && c <= MAX_HEADER_CHARACTER));
    }

    private static String withoutMark(String text) {
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }
}
