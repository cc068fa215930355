package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.LastFailure;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the messages of one group have in common: where they came from, why they left there, and their reason without
 * its ids.
 *
 * @param source the queue from which they were dead-lettered; empty if it is gone, or they are no dead letters
 * @param cause the label of the {@link io.sluice.protocol.DeadLetterReason}; empty if they are no dead letters
 * @param pattern see {@link #patternOf}; empty if no consumer gave a reason
 */
record FailureGroup(String source, String cause, String pattern) {
    private static final int MAX_PATTERN_CHARS = 200;
    /** A word, or words that are joined as in a UUID, a time, a host's address or an email address. */
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_@]++(?:[-.:+][\\p{L}\\p{N}_@]++)*+");
    /** The type of an exception at the start of a reason. */
    private static final Pattern TYPE = Pattern.compile("[\\p{L}\\p{N}_.$]*(?:Exception|Error)(?=:|$)");

    static FailureGroup of(@Nullable DeadLetter letter, @Nullable LastFailure failure) {
        return new FailureGroup(
                letter == null ? "" : letter.queue(),
                letter == null ? "" : letter.reason().label(),
                failure == null ? "" : patternOf(failure.reason()));
    }

    /**
     * Returns the first 200 characters of the reason, with {@code #} for each word that has a digit or an {@code @}.
     * The type of an exception stays as it is.
     */
    static String patternOf(String reason) {
        Matcher type = TYPE.matcher(reason);
        int typeEnd = type.lookingAt() ? type.end() : 0;
        String pattern = reason.substring(0, typeEnd)
                + WORD.matcher(reason.substring(typeEnd)).replaceAll(word -> isValue(word.group()) ? "#" : "$0");
        int count = Math.min(MAX_PATTERN_CHARS, pattern.codePointCount(0, pattern.length()));
        return pattern.substring(0, pattern.offsetByCodePoints(0, count));
    }

    private static boolean isValue(String word) {
        return word.codePoints().anyMatch(point -> Character.isDigit(point) || point == '@');
    }

    /** Returns the name by which a request selects the group. It is the same on every node, and at any time. */
    String id() {
        UUID hash =
                UUID.nameUUIDFromBytes(String.join("\n", source, cause, pattern).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits(hash.getMostSignificantBits() ^ hash.getLeastSignificantBits());
    }
}
