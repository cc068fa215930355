package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RpcFrameReaderTest {
    private static final long CLUSTER = 7;

    private final List<RpcFrame> read = new ArrayList<>();
    private final RpcFrameReader reader = new RpcFrameReader(CLUSTER, 10_000, read::add);

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 12, 13, 1_000, 100_000})
    void framesOutliveTheBuffersInWhichTheyCame(int pieceBytes) {
        ByteString data = ByteString.copyFromUtf8("entry ".repeat(500));
        AppendEntriesRequest append = AppendEntriesRequest.newBuilder()
                .setGroupId("shard-0")
                .setServerId("n1")
                .setPeerId("n2")
                .setTerm(3)
                .setPrevLogTerm(2)
                .setPrevLogIndex(9)
                .setCommittedIndex(8)
                .setData(data)
                .build();
        List<RpcFrame> sent = List.of(
                new RpcFrame(CLUSTER, 1, false, append),
                new RpcFrame(CLUSTER, 2, true, BytesValue.of(data)),
                new RpcFrame(
                        CLUSTER,
                        3,
                        false,
                        PingRequest.newBuilder().setSendTimestamp(4).build()));
        ByteBuf all = Unpooled.buffer();
        sent.forEach(frame -> all.writeBytes(frame.encode(Unpooled::buffer)));

        while (all.isReadable()) {
            reader.read(all.readSlice(Math.min(pieceBytes, all.readableBytes())));
        }
        all.setZero(0, all.capacity());

        assertThat(read).isEqualTo(sent);
    }

    @Test
    void theHeaderAloneRefusesAFrameThatIsTooLong() {
        assertThatThrownBy(() -> reader.read(Unpooled.buffer().writeInt(10_001).writeLong(CLUSTER)))
                .hasMessageContaining("frame of 10001 bytes");
    }
}
