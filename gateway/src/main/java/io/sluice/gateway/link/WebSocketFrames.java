package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;

/**
 * Follows the frames of a client's WebSocket, to determine how much of an incomplete message is buffered (RFC 6455,
 * 5.2).
 *
 * <p><em>Confined to:</em> the channel's event loop.
 */
final class WebSocketFrames {
    private static final int MASK_BYTES = 4;
    private static final int FIRST_CONTROL_CODE = 8;

    private final byte[] head = new byte[10];
    private int headBytes;
    /** The size of the frame that is arriving; 0 until its head is complete. */
    private long frameBytes;

    private long arrivedBytes;
    /** The size of the earlier frames of the same message. */
    private long messageBytes;

    private int messageCount;

    void read(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (frameBytes == 0) {
                readHead(bytes.getByte(at));
                at++;
            } else {
                long part = Math.min(bytes.writerIndex() - at, frameBytes - arrivedBytes);
                arrivedBytes += part;
                at += (int) part;
            }
            if (arrivedBytes == frameBytes) {
                finish();
            }
        }
    }

    private void readHead(byte next) {
        head[headBytes++] = next;
        arrivedBytes++;
        int lengthCode = head[1] & 0x7f;
        int lengthBytes = lengthCode < 126 ? 0 : lengthCode == 126 ? 2 : 8;
        if (headBytes < 2 || headBytes < 2 + lengthBytes) {
            return;
        }
        long length = lengthBytes == 0 ? lengthCode : 0;
        for (int i = 2; i < headBytes; i++) {
            length = length << 8 | head[i] & 0xff;
        }
        // A negative length is refused by the decoder that gets the same bytes.
        frameBytes = headBytes + (head[1] < 0 ? MASK_BYTES : 0) + (length & Long.MAX_VALUE >>> 1);
    }

    private void finish() {
        boolean last = head[0] < 0;
        boolean control = (head[0] & 0xf) >= FIRST_CONTROL_CODE;
        if (!control) {
            messageBytes = last ? 0 : messageBytes + frameBytes;
            messageCount += last ? 1 : 0;
        }
        head[1] = 0;
        headBytes = 0;
        frameBytes = 0;
        arrivedBytes = 0;
    }

    /** Returns the number of complete messages so far. */
    int messageCount() {
        return messageCount;
    }

    /** Returns how much of the incomplete message has arrived. */
    long partBytes() {
        return messageBytes + arrivedBytes;
    }

    /** Returns the size of the incomplete message, as far as it is known. */
    long wholeBytes() {
        return messageBytes + Math.max(arrivedBytes, frameBytes);
    }
}
