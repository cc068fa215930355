package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.drivers.KafkaFrames;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;

/** A connection to the Kafka port without a thread, for tests that need hundreds. */
final class KafkaSocket implements AutoCloseable {
    private static final short VERSION = 1;

    private final Socket socket;

    KafkaSocket(Account account) throws IOException {
        socket = new Socket(Account.HOST, account.port("kafka"));
        socket.setSoTimeout(60_000);
    }

    static List<ApiMessage> login(Account account, String secret) {
        return List.of(
                new ApiVersionsRequestData(),
                KafkaFrames.handshake(),
                KafkaFrames.authenticate(account.name(), secret));
    }

    KafkaSocket logIn(Account account, String secret) throws IOException {
        for (ApiMessage step : login(account, secret)) {
            send(step);
            awaitSuccess();
        }
        return this;
    }

    void send(ApiMessage request) throws IOException {
        send(request, VERSION);
    }

    void send(ApiMessage request, int version) throws IOException {
        RequestHeader header = KafkaFrames.header(request, version, "billing-7", /* correlationId= */ 0);
        socket.getOutputStream().write(KafkaFrames.encode(header, request));
    }

    /** For an answer that begins with its error code. */
    void awaitSuccess() throws IOException {
        assertThat(KafkaFrames.read(socket).getShort(Integer.BYTES)).isZero();
    }

    void awaitEnd() throws IOException {
        assertThat(socket.getInputStream().read()).isNegative();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
