package io.sluice.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FreePortsTest {
    @Test
    void givesNoPortTwiceThoughNoneIsBound() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            ports.addAll(FreePorts.choose(1));
        }

        assertThat(ports).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, FreePorts.BLOCK_SIZE})
    void anotherProcessCannotClaimTheSameBlock(int laterPortCount) throws IOException {
        int port = FreePorts.choose(1).get(0);
        FreePorts.choose(laterPortCount);

        try (ServerSocket claim = new ServerSocket()) {
            assertThatThrownBy(() -> claim.bind(loopback(port - port % FreePorts.BLOCK_SIZE)))
                    .isInstanceOf(BindException.class);
        }
    }

    @Test
    void passesOverABlockThatAnotherProcessHasClaimed() throws IOException {
        try (ServerSocket claim = claimNextBlock()) {
            int nextBlock = claim.getLocalPort() / FreePorts.BLOCK_SIZE;
            assertThat(FreePorts.choose(FreePorts.BLOCK_SIZE))
                    .noneMatch(port -> port / FreePorts.BLOCK_SIZE == nextBlock);
        }
    }

    private static ServerSocket claimNextBlock() throws IOException {
        while (true) {
            int nextBlock = FreePorts.choose(1).get(0) / FreePorts.BLOCK_SIZE + 1;
            try {
                return new ServerSocket(nextBlock * FreePorts.BLOCK_SIZE, 0, InetAddress.getLoopbackAddress());
            } catch (BindException claimedByAnotherTest) {
                // The chosen ports soon reach another block.
            }
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
