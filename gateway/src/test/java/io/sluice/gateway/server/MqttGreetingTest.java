package io.sluice.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.tenantmanager.api.Credential;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MqttGreetingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "101600044d51545404c20000000164000461636d6500016b",
                "102100044d51545405c60000032100010001640000017400016d000461636d6500016b"
            })
    void aDeviceWaitsAmongItsTenantsClientsOnceItsConnectIsWhole(String hex) {
        ByteBuf connect = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
        for (int bytes = 1; bytes < connect.readableBytes(); bytes++) {
            assertThat(FirstRequest.isComplete(connect.slice(0, bytes), 0)).isFalse();
            assertThat(FirstRequest.keyIn(connect.slice(0, bytes))).isNull();
        }
        assertThat(FirstRequest.isComplete(connect, 0)).isTrue();
        assertThat(FirstRequest.keyIn(connect)).isEqualTo(new Credential.Key("acme", "k"));
    }
}
