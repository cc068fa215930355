package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class WrongPortTest {
    private static ByteBuf answer(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    }

    @Test
    void recognizesAServerByItsFirstBytes() {
        assertThat(WrongPort.mistake(answer("HTTP/1.0 400 Bad Request"))).contains("speaks HTTP");
        assertThat(WrongPort.mistake(answer("\u0015\u0003\u0003\0\2\2\106"))).contains("connect with TLS");
        assertThat(WrongPort.mistake(answer("\0\0\0\u0015H"))).isNull();
    }

    @Test
    void recognizesWhyAHandshakeFailed() {
        assertThat(WrongPort.mistake(new NotSslRecordException("not an SSL/TLS record: 485454502f312e30")))
                .contains("speaks HTTP");
        assertThat(WrongPort.mistake(new NotSslRecordException("not an SSL/TLS record: 000000574b")))
                .contains("without TLS");
        assertThat(WrongPort.mistake(new Exception("certificate_unknown"))).isNull();
    }
}
