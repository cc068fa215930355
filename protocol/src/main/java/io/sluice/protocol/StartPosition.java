package io.sluice.protocol;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * Where a new subscription begins. A subscription that exists keeps its place.
 *
 * @param value the offset, or the time in ms since 1970; 0 for the other kinds
 */
public record StartPosition(Kind kind, long value) {
    /** Where subscriptions of the queue's form usually begin. */
    public static final StartPosition DEFAULT = new StartPosition(Kind.DEFAULT, 0);

    /** With the oldest message that the queue keeps. */
    public static final StartPosition EARLIEST = new StartPosition(Kind.EARLIEST, 0);

    /** With the next message that is published. */
    public static final StartPosition LATEST = new StartPosition(Kind.LATEST, 0);

    /** With the newest message that a stream keeps. */
    public static final StartPosition LAST = new StartPosition(Kind.LAST, 0);

    private static final Pattern NUMBER = Pattern.compile("[+-]?\\p{Nd}+");

    /** What the value means. */
    public enum Kind {
        DEFAULT,
        EARLIEST,
        LATEST,
        OFFSET,
        TIME,
        LAST
    }

    public StartPosition {
        if (value < 0) {
            throw new IllegalArgumentException("start: an offset or a time must not be negative, is " + value);
        }
    }

    public static StartPosition offset(long offset) {
        return new StartPosition(Kind.OFFSET, offset);
    }

    /** With the first message that was published at that time or later. */
    public static StartPosition time(long epochMs) {
        return new StartPosition(Kind.TIME, epochMs);
    }

    /**
     * Reads {@code earliest}, {@code latest}, {@code last}, an offset, or a time as {@link Times} reads it. A
     * number is always an offset, so Unix time needs its {@code @}. Empty is the default.
     *
     * @throws IllegalArgumentException for anything else, with a message for people
     */
    public static StartPosition parse(String text) {
        try {
            return switch (text) {
                case "" -> DEFAULT;
                case "earliest" -> EARLIEST;
                case "latest" -> LATEST;
                case "last" -> LAST;
                default -> NUMBER.matcher(text).matches() ? offset(Long.parseLong(text)) : time(Times.parseMs(text));
            };
        } catch (NumberFormatException | DateTimeException e) {
            String cause = e instanceof DateTimeException ? e.getMessage() : "an offset is at most " + Long.MAX_VALUE;
            throw new IllegalArgumentException("start must be earliest, latest, an offset, or a time; " + cause, e);
        }
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return switch (kind) {
            case DEFAULT -> "";
            case EARLIEST -> "earliest";
            case LATEST -> "latest";
            case LAST -> "last";
            case OFFSET -> Long.toString(value);
            case TIME -> Instant.ofEpochMilli(value).toString();
        };
    }
}
