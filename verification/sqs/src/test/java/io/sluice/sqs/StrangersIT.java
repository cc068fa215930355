package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Requests of clients that have no key, or only the public part of one. */
@Timeout(120)
@ExtendWith(SluiceExtension.class)
final class StrangersIT {
    private static final int LARGE_BYTES = 4_000_000;
    private static final int MANY = 6;

    private static SqsAccess access;

    @BeforeAll
    static void makeKey(LocalCluster cluster) throws Exception {
        access = SqsAccess.make(cluster, "strangers");
    }

    /** Sends the head of a request, and no body. */
    private static Socket head(String accessKeyId, int bodyBytes) throws IOException {
        String time = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
                .format(Instant.now().atOffset(ZoneOffset.UTC));
        return send("POST / HTTP/1.1\r\nHost: x\r\nX-Amz-Target: AmazonSQS.SendMessage\r\nX-Amz-Date: " + time
                + "\r\nAuthorization: AWS4-HMAC-SHA256 Credential=" + accessKeyId + "/" + time.substring(0, 8)
                + "/eu-west-1/sqs/aws4_request, SignedHeaders=host;x-amz-date, Signature=" + "ab".repeat(32)
                + "\r\nContent-Length: " + bodyBytes + "\r\n\r\n");
    }

    private static Socket send(String text) throws IOException {
        Socket socket =
                new Socket(access.endpoint().getHost(), access.endpoint().getPort());
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String untilClosed(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void unknownKeyIsRefusedBeforeTheBodyComes() throws Exception {
        assertThat(untilClosed(head("SLQNOBODY", LARGE_BYTES)))
                .startsWith("HTTP/1.1 403")
                .contains("x-amzn-query-error: InvalidClientTokenId;Sender");
    }

    @Test
    void requestsWithoutASignatureLearnWhatIsMissingInTheirOwnProtocol() throws Exception {
        assertThat(untilClosed(send("GET /?Action=ListQueues HTTP/1.1\r\nHost: x\r\n\r\n")))
                .startsWith("HTTP/1.1 403")
                .contains("<Code>MissingAuthenticationToken</Code>");
        assertThat(untilClosed(send("POST / HTTP/1.1\r\nHost: x\r\nX-Amz-Target: AmazonSQS.ListQueues\r\n"
                        + "Content-Length: 0\r\n\r\n")))
                .contains("\"__type\":\"com.amazonaws.sqs#MissingAuthenticationToken\"");
    }

    /** Access key ids are public. Together these bodies are larger than the memory for them. */
    @Test
    void halfBodiesInTheNameOfATenantDoNotKeepItOut() throws Exception {
        byte[] half = new byte[LARGE_BYTES / 2];
        List<Socket> strangers = new ArrayList<>();
        List<Thread> writers = new ArrayList<>();
        try (SqsClient sqs = access.client()) {
            String url = sqs.createQueue(request -> request.queueName("busy")).queueUrl();
            for (int i = 0; i < MANY; i++) {
                Socket stranger = head(access.accessKeyId(), LARGE_BYTES);
                strangers.add(stranger);
                writers.add(new Thread(() -> write(stranger, half)));
            }
            writers.forEach(Thread::start);
            for (int i = 0; i < 100; i++) {
                assertThat(sqs.sendMessage(request -> request.queueUrl(url).messageBody("x".repeat(1_000)))
                                .messageId())
                        .isNotBlank();
            }
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
            for (Thread writer : writers) {
                writer.join();
            }
        }
    }

    private static void write(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closed) {
            // The node, or the end of the test.
            return;
        }
    }
}
