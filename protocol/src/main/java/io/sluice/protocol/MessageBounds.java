package io.sluice.protocol;

/** How many headers a message may have, and which priority. */
public enum MessageBounds {
    /** What Sluice's own clients publish, and what the clients of every release read. */
    NARROW(MessageValidator.MAX_HEADERS, MessageValidator.MAX_HEADERS_BYTES, Interchange.MAX_VALUE_BYTES, 9),
    /** For messages with an {@link OriginSection}. It holds all that fits into a content header of AMQP 0-9-1. */
    WIDE(
            /* headerCount= */ 32_768,
            /* headersBytes= */ 1 << 20,
            MessageValidator.MAX_HEADERS_BYTES,
            /* maxPriority= */ 255),
    /** The same, but long values stay in the origin section only. */
    WIDE_WITH_SHORT_VALUES(WIDE.headerCount, WIDE.headersBytes, NARROW.sharedValueBytes, WIDE.maxPriority);

    final int headerCount;
    final int headersBytes;
    /** The longest value that {@link Interchange} makes a header of. */
    final int sharedValueBytes;

    private final int maxPriority;

    MessageBounds(int headerCount, int headersBytes, int sharedValueBytes, int maxPriority) {
        this.headerCount = headerCount;
        this.headersBytes = headersBytes;
        this.sharedValueBytes = sharedValueBytes;
        this.maxPriority = maxPriority;
    }

    /** Those for messages of other protocols while a cluster has that {@link FormatVersion}. */
    public static MessageBounds inVersion(int version) {
        return FormatFeature.WIDE_MESSAGES.isIn(version) ? WIDE : NARROW;
    }

    /**
     * For a message that is too large with its long values stored twice. It then has the size that format 3 gave it.
     */
    public MessageBounds withShortValues() {
        return this == WIDE ? WIDE_WITH_SHORT_VALUES : this;
    }

    public int maxHeaders() {
        return headerCount;
    }

    public int maxPriority() {
        return maxPriority;
    }
}
