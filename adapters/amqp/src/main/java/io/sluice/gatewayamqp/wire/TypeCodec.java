package io.sluice.gatewayamqp.wire;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.jspecify.annotations.Nullable;

/** Reads and writes the types of AMQP through protonj2. <em>Confined to:</em> one event loop. */
public final class TypeCodec {
    private static final int FIRST_BYTES = 128;

    private final DecoderState reading;
    private final EncoderState writing;

    private TypeCodec(Decoder decoder, Encoder encoder) {
        this.reading = decoder.newDecoderState();
        this.writing = encoder.newEncoderState();
    }

    public static TypeCodec amqp() {
        return new TypeCodec(CodecFactory.getDecoder(), CodecFactory.getEncoder());
    }

    public static TypeCodec sasl() {
        return new TypeCodec(CodecFactory.getSaslDecoder(), CodecFactory.getSaslEncoder());
    }

    /** Reads the next value of a heap buffer. @throws AmqpFault if it is malformed */
    public @Nullable Object read(ByteBuffer bytes) {
        ProtonBuffer buffer = new ProtonByteArrayBuffer(bytes.array());
        buffer.setWriteOffset(bytes.arrayOffset() + bytes.limit())
                .setReadOffset(bytes.arrayOffset() + bytes.position());
        try {
            Object value = reading.getDecoder().readObject(buffer, reading.reset());
            bytes.position(buffer.getReadOffset() - bytes.arrayOffset());
            return value;
        } catch (RuntimeException e) {
            throw new AmqpFault(AmqpFault.DECODE_ERROR, "the frame is malformed: " + e.getMessage());
        } catch (StackOverflowError e) {
            // protonj2 bounds the depth of lists and maps, but not that of descriptors.
            throw new AmqpFault(AmqpFault.DECODE_ERROR, "the frame is malformed: its descriptors nest too deeply");
        }
    }

    public byte[] encode(Object value) {
        ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().allocate(FIRST_BYTES);
        writing.getEncoder().writeObject(buffer, writing.reset(), value);
        return ProtonBufferUtils.toByteArray(buffer);
    }
}
