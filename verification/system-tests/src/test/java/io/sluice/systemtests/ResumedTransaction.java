package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.drivers.KafkaFrames;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Ends a Kafka transaction that another process began, as Flink does. Kafka's producer has no method for that. */
final class ResumedTransaction {
    private static final short VERSION = 1;

    private ResumedTransaction() {}

    static void end(LocalNode node, Stored tenant, EndTxnRequestData request) {
        URI address = URI.create("kafka://" + node.address("kafka").replaceFirst(".*//", ""));
        ApiMessage login =
                KafkaFrames.authenticate(tenant.name(), tenant.notes().getString("key"));
        Eventually.succeeds(() -> {
            try (Socket socket = new Socket(address.getHost(), address.getPort())) {
                socket.setSoTimeout(30_000);
                ask(socket, KafkaFrames.handshake());
                ask(socket, login);
                return ask(socket, request);
            }
        });
    }

    private static AbstractResponse ask(Socket socket, ApiMessage request) throws IOException {
        RequestHeader header = KafkaFrames.header(request, VERSION, "test", /* correlationId= */ 1);
        AbstractResponse response = KafkaFrames.exchange(socket, header, request);
        assertThat(response.errorCounts()).as("%s", header.apiKey()).containsOnlyKeys(Errors.NONE);
        return response;
    }
}
