package io.sluice.gateway.spi.session;

import com.google.re2j.PatternSyntaxException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time, heap and stack that RE2/J takes for a pattern, since it has no such limits itself.
 *
 * <p>The checks of the text do not parse it. They also count text that only looks like a repetition, a class or a flag,
 * for example within {@code \Q…\E}. So they can be too strict, but no quoting hides anything from them.
 */
final class Re2Limits {
    private static final int MAX_CHARS = 1_024;

    /** Limits the steps for each character of a name, and the depth of the matcher's recursion. */
    private static final int MAX_INSTRUCTIONS = 2_048;

    /**
     * The limit on the size that is estimated before compiling. The compiler writes each repetition out, so nested ones
     * multiply.
     */
    private static final int MAX_EXPANDED_CHARS = 20_000;

    /** Up to this estimate, the compiler's recursion fits into half of an event loop's stack. */
    private static final int MAX_SHALLOW_CHARS = 400;

    /** The compiler takes up to 750 bytes of stack for each optional repetition, and counts reach 1,000. */
    private static final int DEEP_STACK_BYTES = 4 << 20;

    /** Limits the heap, since each thread of the matcher stores the positions of all capturing groups. */
    private static final int MAX_GROUPS = 32;

    /** Each one is copied and sorted, with up to 700 ranges. */
    private static final int MAX_UNICODE_CLASSES = 8;

    private static final int UNICODE_CLASS_BYTES = 8_192;
    private static final int BASE_BYTES = 1_024;
    private static final int CHAR_BYTES = 32;

    /** With its places in the matcher's two queues, and a thread for each of them. */
    private static final int INSTRUCTION_BYTES = 200;

    private static final int GROUP_BYTES_PER_INSTRUCTION = 16;

    /** Only a count behind a group can repeat another count. An empty quotation may stand in between. */
    private static final Pattern COUNT = Pattern.compile("(\\)|\\\\E)?\\{(\\d{1,8})(?:,(\\d{1,8})?)?}");

    /** RE2 takes it for plain text, and format 5 for a count. */
    private static final Pattern LEADING_ZERO = Pattern.compile("\\{(\\d*,)?0\\d");

    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7F]|\\\\x\\{");

    private Re2Limits() {}

    /** Null if the text is safe to compile. Otherwise the cause and the remedy. */
    static @Nullable String problemOfText(String text) {
        if (text.length() > MAX_CHARS) {
            return "it has " + text.length() + " characters; shorten it to " + MAX_CHARS;
        } else if (LEADING_ZERO.matcher(text).find()) {
            return "a count begins with a zero; leave that out";
        } else if (expandedChars(text) > MAX_EXPANDED_CHARS) {
            return "its repetitions are too large; use smaller counts, or fewer of them behind groups";
        } else if (unicodeClassCount(text) > MAX_UNICODE_CLASSES) {
            return "it has more than " + MAX_UNICODE_CLASSES + " Unicode classes; write ranges such as a-z";
        } else if (IGNORES_CASE.matcher(text).find()
                && BEYOND_ASCII.matcher(text).find()) {
            // RE2/J folds a range character by character, and never ends for letters that are newer than its tables.
            return "it ignores the case, and has characters beyond ASCII; write both cases in a class";
        }
        return null;
    }

    /** Compiles a text without a {@link #problemOfText}. A large one gets a stack of its own. */
    static com.google.re2j.Pattern compile(String text) {
        if (expandedChars(text) <= MAX_SHALLOW_CHARS) {
            return com.google.re2j.Pattern.compile(text);
        }
        Executor deepStack = task -> new Thread(null, task, "sluice-pattern-compiler", DEEP_STACK_BYTES).start();
        try {
            return CompletableFuture.supplyAsync(() -> com.google.re2j.Pattern.compile(text), deepStack)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof PatternSyntaxException invalid ? invalid : e;
        }
    }

    private static double expandedChars(String text) {
        double chars = text.length();
        double factor = 1;
        for (Matcher count = COUNT.matcher(text); count.find(); ) {
            int times = Integer.parseInt(Objects.requireNonNullElse(count.group(3), count.group(2)));
            if (count.group(1) == null) {
                chars += times;
            } else {
                factor *= Math.max(1, times);
            }
        }
        return chars * factor;
    }

    private static long unicodeClassCount(String text) {
        return UNICODE_CLASS.matcher(text).results().count();
    }

    /** Null if the pattern is safe to match. Otherwise the cause and the remedy. */
    static @Nullable String problemOf(com.google.re2j.Pattern compiled) {
        if (compiled.programSize() > MAX_INSTRUCTIONS) {
            return "it needs more than " + MAX_INSTRUCTIONS + " instructions; use smaller counts";
        }
        return compiled.groupCount() > MAX_GROUPS
                ? "it has more than " + MAX_GROUPS + " capturing groups; begin groups with (?:"
                : null;
    }

    /** With the matcher that the pattern keeps after its first use. */
    static long heapBytes(com.google.re2j.Pattern compiled) {
        long instructionBytes = INSTRUCTION_BYTES + (long) GROUP_BYTES_PER_INSTRUCTION * compiled.groupCount();
        return BASE_BYTES
                + (long) CHAR_BYTES * compiled.pattern().length()
                + UNICODE_CLASS_BYTES * unicodeClassCount(compiled.pattern())
                + instructionBytes * compiled.programSize();
    }
}
