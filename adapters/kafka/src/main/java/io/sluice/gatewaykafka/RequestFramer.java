package io.sluice.gatewaykafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewaykafka.wire.KafkaApi;

/**
 * Finds the frames in the bytes of one Kafka connection, and decides when the next request may begin.
 *
 * <p>A frame is normally one whole request. A Produce request above {@link #maxFrameBytes} is the exception: its header
 * is one frame, and its body follows in pieces through {@link ArrivingBody}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RequestFramer {
    /** The bytes by which {@code gateway.maxFrameBytes} exceeds the largest publish. */
    private static final int ENVELOPE_BYTES = 1024;

    /** The default of Kafka's {@code socket.request.max.bytes}. */
    private static final int MAX_PRODUCE_BYTES = 100 << 20;

    /** The first two bytes that a TLS client sends. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private final KafkaLink link;
    private final FrameOutput output;

    /** Whether this class has paused the input, because the next request may not begin yet. */
    private boolean blocked;

    RequestFramer(KafkaLink link, FrameOutput output) {
        this.link = link;
        this.output = output;
    }

    /** Returns the size of the largest request that is read as one frame after the login. */
    int maxFrameBytes() {
        return link.gateway.maxPublishBytes() + ENVELOPE_BYTES;
    }

    /**
     * Returns the size of the frame at the reader index, or 0 if more bytes are needed to find it. Disconnects the
     * client, and returns 0, if the size is not allowed.
     */
    int frameBytes(ByteBuf bytes) {
        if (link.body.isArriving()) {
            return link.body.pieceBytes(bytes);
        }
        if (bytes.readableBytes() < Integer.BYTES + Short.BYTES) {
            return 0;
        }
        int size = bytes.getInt(bytes.readerIndex());
        boolean loggedIn = link.gateway.isLoggedIn();
        int maxBytes = loggedIn ? maxFrameBytes() : Wire.MAX_BYTES_BEFORE_LOGIN;
        if (size >= 0 && size <= maxBytes) {
            return Integer.BYTES + size;
        }
        if (!loggedIn) {
            refuseBeforeLogin(size, maxBytes);
        } else if (apiKey(bytes) != KafkaApi.PRODUCE.key) {
            link.disconnect("a request has more than " + maxBytes
                    + " bytes: send less at once, or raise gateway.maxFrameBytes");
        } else if (size > 0 && size <= MAX_PRODUCE_BYTES) {
            return ArrivingBody.produceHeaderBytes(bytes);
        } else {
            link.disconnect("a Produce request has more than " + Math.max(maxBytes, MAX_PRODUCE_BYTES)
                    + " bytes: send less at once");
        }
        return 0;
    }

    /** Disconnects a client whose first four bytes are not a size that is allowed before the login. */
    private void refuseBeforeLogin(int size, int maxBytes) {
        if (size >>> Short.SIZE == TLS_HANDSHAKE) {
            // A TLS library fails at once on text, whereas its client would retry a closed connection forever.
            output.begin().writeCharSequence("This port has no TLS.\n", UTF_8);
            output.end(false);
            link.disconnect("the client began TLS at the plain port: connect to kafka.tlsPort, or use SASL_PLAINTEXT");
        } else {
            link.disconnect("the client uses another protocol, or its login has more than " + maxBytes + " bytes");
        }
    }

    /**
     * Returns whether the frame at the reader index may be served now. If not, pauses the input until
     * {@link #unblock}.
     *
     * <p>A request waits while the open requests use too much heap, while earlier requests must be completed first,
     * while the client does not read its responses, and during the back-off of {@link RetryThrottle}.
     */
    boolean mayServe(ByteBuf bytes) {
        if (link.body.isArriving()) {
            return true;
        }
        ResponseQueue responses = link.responses;
        boolean hasHeap = link.dispatcher.hasHeapForNextRequest();
        int apiKey = apiKey(bytes);
        long backOffMs = responses.retries.pauseMs(apiKey);
        if (!blocked && !(hasHeap && responses.admits(apiKey) && link.wire.writable() && backOffMs == 0)) {
            blocked = true;
            link.sender().heldUp(responses.awaited() == KafkaApi.PRODUCE);
            link.pause(true);
            if (backOffMs > 0) {
                link.gateway.after(backOffMs, this::unblock);
            }
        }
        return !blocked;
    }

    /** Resumes the input if {@link #mayServe} has paused it. The input then calls that method again. */
    void unblock() {
        if (blocked) {
            blocked = false;
            link.sender().heldUp(false);
            link.input.pause(false);
        }
    }

    private static int apiKey(ByteBuf request) {
        return request.getShort(request.readerIndex() + Integer.BYTES);
    }
}
