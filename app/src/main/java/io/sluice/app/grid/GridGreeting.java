package io.sluice.app.grid;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.tcp.PacketDecoder;
import com.hazelcast.internal.server.tcp.PacketEncoder;
import io.sluice.app.tls.PeerRefusals;
import io.sluice.log.api.PeerGreeting;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PeerGreeting} in each direction of a connection of the grid.
 *
 * <p>It follows Hazelcast's handshake in the same packet, as {@code text, u32 length, u64 mark}. A release before
 * format 7 does not read that far. A caller names no node: it joins through any member, and Hazelcast tells members
 * apart by a UUID. Safe for any thread.
 */
final class GridGreeting {
    private static final long MARK = 0x736c756963652121L;
    private static final int TAIL_BYTES = Integer.BYTES + Long.BYTES;
    /** The shortest payload that Hazelcast accepts. */
    private static final int EMPTY_BYTES = 8;

    private final PeerGreeting self;
    private final PeerRefusals refusals;

    GridGreeting(PeerGreeting self, PeerRefusals refusals) {
        this.self = self;
        this.refusals = refusals;
    }

    PacketEncoder encoder() {
        return new PacketEncoder() {
            @Override
            public HandlerStatus onWrite() {
                Supplier<Packet> queued = src;
                src = () -> withGreeting(queued.get());
                try {
                    return super.onWrite();
                } finally {
                    src = queued;
                }
            }
        };
    }

    private @Nullable Packet withGreeting(@Nullable Packet packet) {
        if (packet == null || packet.getPacketType() != Packet.Type.SERVER_CONTROL) {
            return packet;
        }
        byte[] text = self.to(PeerGreeting.ANY_NODE).getBytes(StandardCharsets.UTF_8);
        return handshake(ByteBuffer.allocate(packet.totalSize() + text.length + TAIL_BYTES)
                .put(packet.toByteArray())
                .put(text)
                .putInt(text.length)
                .putLong(MARK)
                .array());
    }

    private static Packet handshake(byte[] payload) {
        return new Packet(payload).setPacketType(Packet.Type.SERVER_CONTROL);
    }

    /** @param hazelcast gets no packet of a refused peer */
    PacketDecoder decoder(ServerConnection connection, boolean dialled, Consumer<Packet> hazelcast) {
        return new PacketDecoder(connection, hazelcast) {
            private boolean refused;

            @Override
            protected void onPacketComplete(Packet packet) {
                String refusal = refused ? "" : refusal(packet);
                if (!refusal.isEmpty()) {
                    refused = true;
                    refusals.refused(connection.getRemoteSocketAddress(), refusal);
                    if (!dialled) {
                        // Only the greeting, from which the caller learns the cause. It then closes the connection.
                        connection.write(handshake(new byte[EMPTY_BYTES]));
                        return;
                    }
                }
                if (refused) {
                    connection.close("the peer belongs to another cluster", null);
                } else {
                    super.onPacketComplete(packet);
                }
            }
        };
    }

    private String refusal(Packet packet) {
        int end = packet.totalSize() - TAIL_BYTES;
        if (packet.getPacketType() != Packet.Type.SERVER_CONTROL || end < 0) {
            return "";
        }
        ByteBuffer bytes = ByteBuffer.wrap(packet.toByteArray());
        int length = bytes.getInt(end);
        return bytes.getLong(end + Integer.BYTES) != MARK || length < 0 || length > end
                ? ""
                : self.refusal(new String(bytes.array(), end - length, length, StandardCharsets.UTF_8));
    }
}
