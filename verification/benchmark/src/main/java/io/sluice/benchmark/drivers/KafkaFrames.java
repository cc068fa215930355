package io.sluice.benchmark.drivers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** Encodes and sends single Kafka requests with the codec of Kafka's Java client, but without its retries. */
public final class KafkaFrames {
    private KafkaFrames() {}

    /** Returns the first request of a login with SASL PLAIN. */
    public static ApiMessage handshake() {
        return new SaslHandshakeRequestData().setMechanism("PLAIN");
    }

    /** Returns the second request of a login with SASL PLAIN. */
    public static ApiMessage authenticate(String user, String password) {
        return new SaslAuthenticateRequestData().setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
    }

    public static RequestHeader header(ApiMessage request, int version, String clientId, int correlationId) {
        return new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, clientId, correlationId);
    }

    /** Returns the bytes of a request on the wire: the length, the header and the body. */
    public static byte[] encode(RequestHeader header, ApiMessage request) {
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }

    /** Reads the next response, and returns its bytes after the length. */
    public static ByteBuffer read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    /** Sends a request, and waits for its response. */
    public static AbstractResponse exchange(Socket socket, RequestHeader header, ApiMessage request)
            throws IOException {
        socket.getOutputStream().write(encode(header, request));
        return AbstractResponse.parseResponse(read(socket), header);
    }
}
