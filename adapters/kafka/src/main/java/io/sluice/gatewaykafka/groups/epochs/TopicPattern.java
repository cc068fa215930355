package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.protocol.NamePattern;

/** Compiles a client's pattern, which must match the whole name of a topic or a whole transactional id. */
public final class TopicPattern {
    private static final String ANY_CASE = "(?i)";

    private TopicPattern() {}

    /** @throws IllegalArgumentException with cause and remedy */
    public static NamePattern compile(String text) {
        // Within the added group, a text such as "a)(b" would pass.
        NamePattern.compile(text);
        String flags = text.startsWith(ANY_CASE) ? ANY_CASE : "";
        return NamePattern.compile(flags + "^(?:" + text.substring(flags.length()) + ")$");
    }
}
