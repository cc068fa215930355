package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestUtils;

/** A connection to the Kafka port without a thread, for tests that need hundreds. */
final class KafkaSocket implements AutoCloseable {
    private static final short VERSION = 1;

    private final Socket socket;
    private final DataInputStream in;

    KafkaSocket(Account account) throws IOException {
        socket = new Socket(Account.HOST, account.port("kafka"));
        socket.setSoTimeout(60_000);
        in = new DataInputStream(socket.getInputStream());
    }

    static List<ApiMessage> login(Account account, String secret) {
        return List.of(
                new ApiVersionsRequestData(),
                new SaslHandshakeRequestData().setMechanism("PLAIN"),
                new SaslAuthenticateRequestData()
                        .setAuthBytes(("\0" + account.name() + "\0" + secret).getBytes(UTF_8)));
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
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setClientId("billing-7");
        ByteBuffer bytes = RequestUtils.serialize(header, VERSION, request, (short) version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
    }

    /** For an answer that begins with its error code. */
    void awaitSuccess() throws IOException {
        assertThat(ByteBuffer.wrap(in.readNBytes(in.readInt())).getShort(Integer.BYTES))
                .isZero();
    }

    void awaitEnd() throws IOException {
        assertThat(in.read()).isNegative();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
