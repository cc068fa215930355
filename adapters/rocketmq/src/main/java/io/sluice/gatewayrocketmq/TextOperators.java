package io.sluice.gatewayrocketmq;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the operators that RocketMQ adds to a JMS selector into LIKE. Stateless. */
final class TextOperators {
    /** Matches every text, so that no operator is found inside one. Possessive loops keep the stack flat. */
    private static final Pattern TEXT = Pattern.compile(
            "(?:(?<![^\\s()])([^\\s()']++)\\s++(NOT\\s++)?(CONTAINS|STARTSWITH|ENDSWITH)\\s*+)?'((?:[^']++|'')*+)'",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern WILDCARD = Pattern.compile("[%_!]");

    private TextOperators() {}

    static String toSelector(String expression) {
        return TEXT.matcher(expression)
                .replaceAll(match -> Matcher.quoteReplacement(match.group(1) == null ? match.group() : like(match)));
    }

    /** For a missing property, these operators are false, whereas LIKE is unknown. */
    private static String like(MatchResult match) {
        String property = match.group(1);
        String like = match.group(2) == null ? " LIKE '" : " NOT LIKE '";
        String before = match.group(3).equalsIgnoreCase("STARTSWITH") ? "" : "%";
        String after = match.group(3).equalsIgnoreCase("ENDSWITH") ? "" : "%";
        String text = WILDCARD.matcher(match.group(4)).replaceAll("!$0");
        return "(" + property + " IS NOT NULL AND " + property + like + before + text + after + "' ESCAPE '!')";
    }
}
