package io.sluice.client;

/**
 * The options of a {@link Publisher}. Start from {@link #DEFAULT}. Each {@code with} method returns a copy.
 *
 * @param producerName a name under which the sequence numbers continue after a restart of the application. A new
 *     publisher fences an older one of the same name. The name belongs to the API key that used it first. If it is
 *     empty, the client generates a unique name
 * @param windowMessages the maximum number of messages without an outcome
 * @param windowBytes the maximum size of the messages without an outcome; a single message may exceed it
 * @param blockWhenFull whether {@code publish} blocks while the window is full; if not, it fails with {@code THROTTLED}
 * @param rejectOverRate whether the server rejects messages over a rate limit instead of throttling this publisher
 * @param retryThrottled whether messages that were rejected as {@code THROTTLED} are published again after the wait
 *     that the server specifies, behind later messages. They are never retried if {@code rejectOverRate} or the
 *     tenant's limit {@code overRate} requires that publishes over a rate are rejected
 * @param compressAboveBytes the size from which a body is compressed with LZ4, if that makes it smaller; 0 disables
 *     compression
 * @param batchMessages the maximum number of messages in a frame
 * @param batchBytes the maximum size of the messages in a frame; a larger message is sent alone
 * @param outcomeTimeoutMs the time after which a message without an outcome is sent again. It keeps its sequence
 *     number, so it is not duplicated
 * @param callbacksOnEventLoop whether callbacks run on the event loop; this is cheaper, but callbacks must be quick,
 *     and must not call a {@code publish} that blocks
 * @param mandatory whether a message that matches no subscription of its topic is rejected as {@code NO_ROUTE}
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
    public static final PublisherOptions DEFAULT = new PublisherOptions(
            /* producerName= */ "",
            /* windowMessages= */ 16_384,
            /* windowBytes= */ 8 << 20,
            /* blockWhenFull= */ true,
            /* rejectOverRate= */ false,
            /* retryThrottled= */ true,
            /* compressAboveBytes= */ 0,
            /* batchMessages= */ 1_024,
            /* batchBytes= */ 512 << 10,
            /* outcomeTimeoutMs= */ 30_000,
            /* callbacksOnEventLoop= */ false,
            /* mandatory= */ false);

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
                /* mandatory= */ false);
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
