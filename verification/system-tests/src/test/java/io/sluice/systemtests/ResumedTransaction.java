package io.sluice.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/** Ends a Kafka transaction that another process began, as Flink does. Kafka's producer has no method for that. */
final class ResumedTransaction {
    private static final short VERSION = 1;

    private ResumedTransaction() {}

    static void end(LocalNode node, Stored tenant, EndTxnRequestData request) {
        URI address = URI.create("kafka://" + node.address("kafka").replaceFirst(".*//", ""));
        byte[] login = ("\0" + tenant.name() + "\0" + tenant.notes().getString("key")).getBytes(UTF_8);
        Eventually.succeeds(() -> {
            try (Socket socket = new Socket(address.getHost(), address.getPort())) {
                socket.setSoTimeout(30_000);
                ask(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"));
                ask(socket, new SaslAuthenticateRequestData().setAuthBytes(login));
                return ask(socket, request);
            }
        });
    }

    private static AbstractResponse ask(Socket socket, ApiMessage request) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), VERSION, "test", 1);
        byte[] bytes = Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION));
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(bytes.length);
        out.write(bytes);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        AbstractResponse response =
                AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        assertThat(response.errorCounts()).as("%s", header.apiKey()).containsOnlyKeys(Errors.NONE);
        return response;
    }
}
