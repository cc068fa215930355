package io.sluice.gateway.spi.session;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.sluice.protocol.NamePattern;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client's pattern in RE2's syntax, which must match the whole name of a topic or a whole transactional id.
 *
 * <p>Format 5 took the syntax of policies, which has lookaround and other limits. A {@link NamePattern} still matches
 * its patterns, and RE2/J the others (ADR 0246). <em>Confined to:</em> one thread.
 */
public final class TopicPattern {
    private static final String ANY_CASE = "(?i)";
    private static final int STATE_BYTES = 96;
    private static final int STEPS_PER_INSTRUCTION = 2;

    private final Predicate<String> matcher;
    private final int stepsPerChar;
    private final long heapBytes;

    private TopicPattern(Predicate<String> matcher, int stepsPerChar, long heapBytes) {
        this.matcher = matcher;
        this.stepsPerChar = stepsPerChar;
        this.heapBytes = heapBytes;
    }

    /** @throws IllegalArgumentException with cause and remedy */
    public static TopicPattern compile(String text) {
        NamePattern former = ofFormat5(text);
        if (former != null) {
            return new TopicPattern(former::isFoundIn, former.stateCount(), (long) STATE_BYTES * former.stateCount());
        }
        String problem;
        try {
            problem = Re2Limits.problemOfText(text);
            if (problem == null) {
                Pattern compiled = Re2Limits.compile(text);
                problem = Re2Limits.problemOf(compiled);
                if (problem == null) {
                    return new TopicPattern(
                            compiled::matches,
                            STEPS_PER_INSTRUCTION * compiled.programSize(),
                            Re2Limits.heapBytes(compiled));
                }
            }
        } catch (PatternSyntaxException e) {
            problem = e.getDescription() + "; use the syntax of RE2";
        }
        throw new IllegalArgumentException(String.format(Locale.ROOT, "invalid pattern '%.80s': %s", text, problem));
    }

    /** Null unless a coordinator of format 5 takes the pattern. */
    public static @Nullable NamePattern ofFormat5(String text) {
        try {
            // Within the added group, a text such as "a)(b" would pass.
            NamePattern.compile(text);
            String flags = text.startsWith(ANY_CASE) ? ANY_CASE : "";
            return NamePattern.compile(flags + "^(?:" + text.substring(flags.length()) + ")$");
        } catch (IllegalArgumentException refused) {
            return null;
        }
    }

    public boolean matches(String name) {
        return matcher.test(name);
    }

    /** An upper bound for the work of {@link #matches}. A step takes less than 10 ns. */
    public int stepCount(String name) {
        return stepsPerChar * name.length();
    }

    public long heapBytes() {
        return heapBytes;
    }
}
