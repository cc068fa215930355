package io.sluice.protocol;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a reader tell lost messages from those of aborted or open transactions. A stream with gaps or an open
 * transaction appends it to its refusal of an offset beyond the end.
 *
 * @param intactFrom from this offset on, only aborts have removed messages
 * @param lastReadable the offset of the last message that a subscription can get now; 0 if there is none
 */
public record StreamExtent(long intactFrom, long lastReadable) {
    /** Every stream refuses this position. */
    public static final StartPosition PROBE = StartPosition.offset(Long.MAX_VALUE);

    private static final Pattern TEXT = Pattern.compile("\\(intact from (\\d{1,18}), last readable (\\d{1,18})\\)");

    /** If the refusal has no extent, the result accounts for no absent message. */
    public static StreamExtent parse(String refusal) {
        Matcher found = TEXT.matcher(refusal);
        return found.find()
                ? new StreamExtent(Long.parseLong(found.group(1)), Long.parseLong(found.group(2)))
                : new StreamExtent(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public boolean isIntactFrom(long offset) {
        return intactFrom <= offset;
    }

    /** Whether all later offsets were aborted, or wait for the end of a transaction. */
    public boolean endsAt(long offset) {
        return isIntactFrom(offset + 1) && lastReadable <= offset;
    }

    /** The text that {@link #parse} finds. Released connectors depend on it. */
    @Override
    public String toString() {
        return "(intact from " + intactFrom + ", last readable " + lastReadable + ")";
    }
}
