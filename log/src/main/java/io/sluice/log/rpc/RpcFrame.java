package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.sluice.log.api.HandshakeFailure;
import io.sluice.log.rpc.RpcRefusals.Reason;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/**
 * One message between nodes, with the layout {@code u32 length, u64 clusterId, u64 requestId, u8 isResponse, u8
 * nameLength, name, protobuf}.
 *
 * <p>The name is that of a class in JRaft's message table, or of the class that {@link PeerCalls} uses. Any other name
 * is refused.
 */
record RpcFrame(long clusterId, long requestId, boolean isResponse, Message message) {
    static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
    private static final int REST_BYTES = Long.BYTES + 2;
    static final int FIXED_BYTES = Long.BYTES + REST_BYTES;

    /** Encodes the frame directly into an I/O buffer, and sends it. The frames of one thread keep their order. */
    ChannelFuture writeTo(NetSocket socket) {
        ChannelHandlerContext channel = VertxSockets.handlerContext(socket);
        return channel.writeAndFlush(encode(channel.alloc()::ioBuffer));
    }

    /** As {@link #writeTo}, but the frame is sent only with the next flush. */
    ChannelFuture queueFor(NetSocket socket) {
        ChannelHandlerContext channel = VertxSockets.handlerContext(socket);
        return channel.write(encode(channel.alloc()::ioBuffer));
    }

    /** @param buffers allocates a buffer of the given size */
    ByteBuf encode(IntFunction<ByteBuf> buffers) {
        byte[] name = message.getClass().getName().getBytes(StandardCharsets.US_ASCII);
        int messageBytes = message.getSerializedSize();
        int length = FIXED_BYTES + name.length + messageBytes;
        ByteBuf frame = buffers.apply(Integer.BYTES + length);
        frame.writeInt(length).writeLong(clusterId).writeLong(requestId);
        frame.writeBoolean(isResponse).writeByte(name.length).writeBytes(name);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(frame.writerIndex(), messageBytes));
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new IllegalStateException("a message is larger than its size says", e);
        }
        return frame.writerIndex(Integer.BYTES + length);
    }

    /** @param rest the bytes after the cluster id; the frame may keep a reference to them */
    static RpcFrame decode(long clusterId, byte[] rest) {
        int nameLength = Byte.toUnsignedInt(rest[REST_BYTES - 1]);
        String name = new String(rest, REST_BYTES, nameLength, StandardCharsets.US_ASCII);
        ByteString body = UnsafeByteOperations.unsafeWrap(rest).substring(REST_BYTES + nameLength);
        try {
            return new RpcFrame(clusterId, ByteBuffer.wrap(rest).getLong(), rest[Long.BYTES] == 1, message(name, body));
        } catch (IOException e) {
            throw new IllegalArgumentException("a malformed message", e);
        }
    }

    private static Message message(String name, ByteString body) throws IOException {
        if (name.equals(AppendEntriesRequest.class.getName())) {
            CodedInputStream uncopied = body.newCodedInput();
            uncopied.enableAliasing(true);
            return AppendEntriesRequest.parseFrom(uncopied);
        }
        return name.equals(PeerCalls.MESSAGE)
                ? BytesValue.parseFrom(body)
                : ProtobufMsgFactory.newMessageByJavaClassName(name, body.toByteArray());
    }

    /** Reads this cluster's frames from a socket. Any other input closes the socket, and the reason is logged. */
    static void read(NetSocket socket, RpcTransport transport, Handler<RpcFrame> handler) {
        // A peer that is killed resets its connections. That is no error: the close handler follows.
        socket.exceptionHandler(failure -> {
            // In TLS 1.3, a caller receives the refusal only after it has finished its own part of the handshake.
            if (HandshakeFailure.isOne(failure)) {
                transport.refusals().refuse(Reason.TLS, socket.remoteAddress(), HandshakeFailure.describe(failure));
            }
        });
        RpcFrameReader reader = new RpcFrameReader(transport.clusterId(), transport.maxFrameBytes(), handler::handle);
        VertxSockets.readBorrowed(socket, bytes -> {
            try {
                reader.read(bytes);
            } catch (RefusedPeerException refused) {
                if (reader.hasMetAnotherCluster()) {
                    // Send a header with an invalid cluster id, so that the peer logs the cause too.
                    socket.write(Buffer.buffer(new byte[HEADER_BYTES]));
                }
                refuse(socket, transport, refused);
            } catch (RuntimeException bad) {
                refuse(socket, transport, new RefusedPeerException(Reason.FRAME, "a message can't be read: " + bad));
            }
        });
    }

    static void refuse(NetSocket socket, RpcTransport transport, RefusedPeerException refused) {
        transport.refusals().refuse(refused.reason(), socket.remoteAddress(), String.valueOf(refused.getMessage()));
        VertxSockets.readBorrowed(socket, ignored -> {});
        socket.close();
    }
}
