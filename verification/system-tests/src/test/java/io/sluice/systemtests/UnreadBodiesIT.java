package io.sluice.systemtests;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Strangers send HTTP bodies that the node never serves. None of them may stay in its direct memory. */
@Timeout(180)
class UnreadBodiesIT {
    private static final int ROUNDS = 20;
    private static final int AT_ONCE = 20;
    private static final int BODY_BYTES = 400_000;
    private static final double MOST_GROWTH_BYTES = ROUNDS * AT_ONCE * BODY_BYTES / 5.0;

    private static final String WRONG_TOKEN = " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer wrong\r\n";
    private static final String HALF_BODY = "POST /v1/tenants" + WRONG_TOKEN + "Content-Length: " + 2 * BODY_BYTES
            + "\r\n\r\n" + " ".repeat(BODY_BYTES);

    @RegisterExtension
    static final SluiceExtension sluice =
            SluiceExtension.nodes(1, spec -> spec.withFlags(List.of("--admin-host", "127.0.0.1", "--admin-port", "0")));

    private final LocalNode node = new TestNode(sluice).local();

    @Test
    void bodiesThatAreRefusedAreFreed() throws Exception {
        assertNothingStays(URI.create(node.http()), HALF_BODY);
    }

    /** The answer to a wrong token is delayed, and the next request waits behind it. */
    @Test
    void bodiesBehindAnotherRequestAreFreedAtTheOperatorsListener() throws Exception {
        assertNothingStays(operator(), "GET /v1/tenants" + WRONG_TOKEN + "\r\n" + HALF_BODY);
    }

    @Test
    void theOperatorsListenerClosesTheOldestStrangersForNewClients() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                silent.add(new Socket(operator().getHost(), operator().getPort()));
            }
            silent.get(0).setSoTimeout(30_000);
            assertThat(silent.get(0).getInputStream().read()).isEqualTo(-1);
            assertThat(operator().resolve("/healthz").toURL().openStream()).hasContent("{\"status\":\"up\"}");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private void assertNothingStays(URI listener, String request) throws Exception {
        sendAndLeave(listener, request);
        double before = directBytes();
        for (int round = 0; round < ROUNDS; round++) {
            sendAndLeave(listener, request);
        }
        assertThat(directBytes() - before).isLessThan(MOST_GROWTH_BYTES);
    }

    private void sendAndLeave(URI listener, String request) throws Exception {
        List<SocketChannel> clients = new ArrayList<>();
        try {
            for (int i = 0; i < AT_ONCE; i++) {
                SocketChannel client =
                        SocketChannel.open(new InetSocketAddress(listener.getHost(), listener.getPort()));
                clients.add(client);
                client.configureBlocking(false);
                client.write(ByteBuffer.wrap(request.getBytes(US_ASCII)));
            }
            Sleep.ms(100, "the node reads, so that there is something to leave behind");
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
    }

    private URI operator() throws IOException {
        return URI.create(find("the operator's paths are at (\\S+)", Files.readString(node.logFile())));
    }

    private double directBytes() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(operator().resolve("/metrics"))
                .header("Authorization", "Bearer " + node.adminToken())
                .build();
        String metrics = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();
        return Double.parseDouble(find("jvm_buffer_memory_used_bytes\\{[^}]*\"direct\"[^}]*} (\\S+)", metrics));
    }

    private static String find(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(pattern).isTrue();
        return found.group(1);
    }
}
