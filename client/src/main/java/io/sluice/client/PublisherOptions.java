package io.sluice.client;

/**
 * How a publisher works; start from {@link #DEFAULT}.
 *
 * @param producerName keeps its sequences over restarts of the application, and fences an older publisher of the same
 *     name; belongs to the key that used it first; empty: a name of its own
 * @param windowMessages most messages without an outcome
 * @param windowBytes most bytes of them; one message may always be under way
 * @param blockWhenFull whether {@code publish} waits for room in the window; else it fails with {@code THROTTLED}
 * @param rejectOverRate whether the server rejects what is over a rate limit instead of pacing this publisher
 * @param retryThrottled whether messages rejected as {@code THROTTLED} are published again after the wait that the
 *     server names, behind later ones; never where {@code rejectOverRate} or the tenant's limit {@code overRate} wants
 *     publishes over a rate rejected
 * @param compressAboveBytes bodies of at least this size are compressed with LZ4 where that helps, 0: none
 * @param batchMessages most messages in a frame
 * @param batchBytes most bytes of messages in a frame; a larger message travels alone
 * @param outcomeTimeoutMs what was sent and brought no outcome for so long is sent again (under its sequence, so it is
 *     not doubled)
 * @param callbacksOnEventLoop whether callbacks run on the event loop: cheaper, but they must be quick and must not
 *     publish blockingly
 * @param mandatory whether a message that no subscription of its topic wants is rejected as {@code NO_ROUTE}
 */
public record PublisherOptions(
        String producerName,
        int windowMessages,
        int windowBytes,
        boolean blockWhenFull,
        boolean rejectOverRate,
        boolean retryThrottled,
        int compressAboveBytes,
        int batchMessages,
        int batchBytes,
        long outcomeTimeoutMs,
        boolean callbacksOnEventLoop,
        boolean mandatory) {
    public static final PublisherOptions DEFAULT =
            new PublisherOptions("", 16_384, 8 << 20, true, false, true, 0, 1_024, 512 << 10, 30_000, false, false);

    public PublisherOptions {
        if (outcomeTimeoutMs < 1) {
            throw new IllegalArgumentException("outcomeTimeoutMs: must be at least 1, is " + outcomeTimeoutMs);
        }
        if (windowMessages < 1 || windowMessages > 1 << 20 || windowBytes < 1) {
            throw new IllegalArgumentException("window: 1 to 1048576 messages and at least 1 byte are allowed");
        }
        if (batchMessages < 1 || batchMessages > 65_536 || batchBytes < 1) {
            throw new IllegalArgumentException("batch: 1 to 65536 messages and at least 1 byte are allowed");
        }
    }

    /** @deprecated Start from {@link #DEFAULT}. */
    @Deprecated
    public PublisherOptions(
            String producerName,
            int windowMessages,
            int windowBytes,
            boolean blockWhenFull,
            boolean rejectOverRate,
            boolean retryThrottled,
            int compressAboveBytes,
            int batchMessages,
            int batchBytes,
            long outcomeTimeoutMs,
            boolean callbacksOnEventLoop) {
        this(
                producerName,
                windowMessages,
                windowBytes,
                blockWhenFull,
                rejectOverRate,
                retryThrottled,
                compressAboveBytes,
                batchMessages,
                batchBytes,
                outcomeTimeoutMs,
                callbacksOnEventLoop,
                false);
    }

    public PublisherOptions withMandatory(boolean value) {
        return with(draft -> draft.mandatory = value);
    }

    public PublisherOptions withProducerName(String value) {
        return with(draft -> draft.producerName = value);
    }

    public PublisherOptions withWindow(int messages, int bytes) {
        return with(draft -> {
            draft.windowMessages = messages;
            draft.windowBytes = bytes;
        });
    }

    public PublisherOptions withBlockWhenFull(boolean value) {
        return with(draft -> draft.blockWhenFull = value);
    }

    public PublisherOptions withRejectOverRate(boolean value) {
        return with(draft -> draft.rejectOverRate = value);
    }

    public PublisherOptions withRetryThrottled(boolean value) {
        return with(draft -> draft.retryThrottled = value);
    }

    public PublisherOptions withCompressAboveBytes(int value) {
        return with(draft -> draft.compressAboveBytes = value);
    }

    public PublisherOptions withBatch(int messages, int bytes) {
        return with(draft -> {
            draft.batchMessages = messages;
            draft.batchBytes = bytes;
        });
    }

    public PublisherOptions withOutcomeTimeoutMs(long value) {
        return with(draft -> draft.outcomeTimeoutMs = value);
    }

    public PublisherOptions withCallbacksOnEventLoop(boolean value) {
        return with(draft -> draft.callbacksOnEventLoop = value);
    }

    private PublisherOptions with(java.util.function.Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new PublisherOptions(
                draft.producerName,
                draft.windowMessages,
                draft.windowBytes,
                draft.blockWhenFull,
                draft.rejectOverRate,
                draft.retryThrottled,
                draft.compressAboveBytes,
                draft.batchMessages,
                draft.batchBytes,
                draft.outcomeTimeoutMs,
                draft.callbacksOnEventLoop,
                draft.mandatory);
    }

    /** A copy of these options that can be changed. */
    private final class Draft {
        String producerName = producerName();
        int windowMessages = windowMessages();
        int windowBytes = windowBytes();
        boolean blockWhenFull = blockWhenFull();
        boolean rejectOverRate = rejectOverRate();
        boolean retryThrottled = retryThrottled();
        int compressAboveBytes = compressAboveBytes();
        int batchMessages = batchMessages();
        int batchBytes = batchBytes();
        long outcomeTimeoutMs = outcomeTimeoutMs();
        boolean callbacksOnEventLoop = callbacksOnEventLoop();
        boolean mandatory = mandatory();
    }
}
