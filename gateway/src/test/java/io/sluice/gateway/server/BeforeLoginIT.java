package io.sluice.gateway.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.GatewayVertx;
import io.sluice.gateway.testkit.SocketClient;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gateway.testkit.TestGateway;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.testsupport.Sleep;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What strangers may cost, on real sockets. */
@VertxTest
final class BeforeLoginIT {
    private static final String UPGRADE = "GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Protocol: %s\r\n\r\n";
    private static final int PATIENCE_MS = 20_000;

    private TestGateway node;

    @BeforeEach
    void start(@ProvidedBy(GatewayVertx.class) Vertx vertx) throws Exception {
        node = new TestGateway(vertx, TestSettings.plain(), 1);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private Socket http(String sent) throws IOException {
        Socket socket = new Socket("127.0.0.1", node.gateway.httpPort());
        socket.setSoTimeout(PATIENCE_MS);
        socket.getOutputStream().write(sent.getBytes(US_ASCII));
        return socket;
    }

    /** Everything until the server closes; fails if it does not. */
    private static String untilClosed(Socket socket) throws IOException {
        StringBuilder text = new StringBuilder();
        try (socket) {
            InputStream in = socket.getInputStream();
            for (int next = in.read(); next >= 0; next = in.read()) {
                text.append((char) next);
            }
        } catch (SocketException reset) {
            // An end too.
        }
        return text.toString();
    }

    @Test
    void answerToTheCloseFrameOfTheNodeGetsNoSecondOne() throws Exception {
        int close = 0x88;
        Socket socket = http(UPGRADE.formatted("sluice.v1"));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readNBytes(1)[0]);
        }
        // An empty text message, which this subprotocol refuses.
        socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x80, 0, 0, 0, 0});
        for (int type = 0; type != close; in.readNBytes(in.read())) {
            type = in.readNBytes(1)[0] & 0xFF;
        }
        socket.getOutputStream().write(new byte[] {(byte) close, (byte) 0x80, 0, 0, 0, 0});
        assertThat(untilClosed(socket)).isEmpty();
    }

    @Test
    void httpClientsThatNeverSendAWholeRequestAreClosed() throws Exception {
        node = node.restart(TestSettings.impatient("", ""), 1);
        assertThat(untilClosed(http(""))).isEmpty();
        assertThat(untilClosed(http("GET /v1/x HTTP/1.1\r\nHost: x\r\n"))).isEmpty();
        try (Socket trickling = http("GET /v1/x HTTP/1.1\r\n")) {
            boolean open = true;
            while (open) {
                try {
                    trickling.getOutputStream().write("X-A: b\r\n".getBytes(US_ASCII));
                    Sleep.ms(10, "the client is slow");
                } catch (SocketException closed) {
                    open = false;
                }
            }
        }
    }

    @Test
    void httpHeadersBeyondTheirLimitAreRefused() throws Exception {
        String response = untilClosed(http("GET /v1/x HTTP/1.1\r\nX-A: " + "a".repeat(37_000) + "\r\n\r\n"));
        assertThat(response).startsWith("HTTP/1.1 431");
    }

    @Test
    void moreThanAHundredHttpHeadersAreRefused() throws Exception {
        assertThat(untilClosed(http("GET /v1/x HTTP/1.1\r\n" + "a:\r\n".repeat(101) + "\r\n")))
                .startsWith("HTTP/1.1 431");
    }

    @Test
    void webSocketThatNeverConnectsIsToldAndClosed() throws Exception {
        node = node.restart(TestSettings.impatientAfterUpgrade(), 1);
        try (Socket binary = http(UPGRADE.formatted("sluice.v1"));
                Socket json = http(UPGRADE.formatted("sluice.v1.json"))) {
            assertThat(untilClosed(binary)).contains("101").contains("no CONNECT within");
            assertThat(untilClosed(json)).contains("no CONNECT within");
        }
    }

    @Test
    void webSocketMaySendLittleBeforeItConnects() throws Exception {
        for (String protocol : List.of("sluice.v1", "sluice.v1.json")) {
            Socket socket = http(UPGRADE.formatted(protocol));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 101");
            // Half of a binary message of 512 kB, which a session might send.
            byte[] half = new byte[256 * 1024];
            byte[] head = {(byte) 0x82, (byte) 0xFF, 0, 0, 0, 0, 0, 8, 0, 0, 0, 0, 0, 0};
            System.arraycopy(head, 0, half, 0, head.length);
            try {
                socket.getOutputStream().write(half);
            } catch (SocketException closedAlready) {
                // Most of it was not read.
            }
            assertThat(untilClosed(socket)).as(protocol).contains("32768 bytes");
        }
    }

    /** It would get past the bounds that a WebSocket has from its first byte. */
    @Test
    void webSocketThatSendsBeforeItIsAcceptedIsClosedAtOnce() throws Exception {
        assertThat(untilClosed(http(UPGRADE.formatted("sluice.v1") + "A"))).doesNotContain("no CONNECT within");
    }

    @Test
    void handshakesThatWouldEndInAnotherProtocolAreRefused() throws Exception {
        String second = UPGRADE.formatted("x\r\nSec-WebSocket-Protocol: sluice.v1");
        String draft = UPGRADE.formatted("sluice.v1").replace("Version: 13", "Version: 7");
        for (String request : List.of(second, draft)) {
            try (Socket socket = http(request)) {
                assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 400");
            }
        }
    }

    @Test
    void frameThatASessionMaySendIsTooLargeForAStranger() throws Exception {
        byte[] head = {0, 1, 0, 0, 3};
        try (SocketClient stranger = SocketClient.to(node.gateway.tcpPort()).sendBytes(head);
                SocketClient member = SocketClient.to(node.gateway.tcpPort()).send(TestClient.connect("acme"))) {
            assertThat(stranger.next(Failure.class).message()).contains("allowed are 1 to 32768");
            stranger.awaitEnd();
            member.next(Connected.class);
            member.send(new OpenProducer(1, false, "orders", ""));
            int handle = member.next(ProducerOpened.class).handle();
            member.send(TestClient.publish(handle, 1, "paid", TestClient.body(60_000)));
            member.next(io.sluice.protocol.frame.Confirm.class);
        }
    }

    /** The node has room for all of these sockets, but not for their logins. */
    @Test
    void unfinishedLargeHeadsDisplaceTheOldestOfThemAndNoSmallOne() throws Exception {
        String begun = "GET /v1/x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
        List<Socket> crowd = new ArrayList<>();
        try (Socket small = http(begun);
                Socket first = http("GET /v1/x HTTP/1.1\r\nHost: x\r\n\r\n")) {
            assertThat(first.getInputStream().read()).isEqualTo('H');
            String large = begun + "X-A: " + "a".repeat(36_000);
            first.getOutputStream().write((large.replace("close", "keep-alive") + "\r\n\r\n").getBytes(US_ASCII));
            String responses = "";
            while (!responses.contains("HTTP/1.1")) {
                responses += (char) first.getInputStream().readNBytes(1)[0];
            }
            for (int i = 0; i < 32; i++) {
                crowd.add(http(large));
            }
            untilClosed(first);
            small.getOutputStream().write("\r\n".getBytes(US_ASCII));
            assertThat(untilClosed(small)).contains("routes /v1/x");
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    /** A client that was merely late would be told so. */
    @Test
    void silentSocketsOfBothListenersCountTogether() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        try (Socket first = new Socket("127.0.0.1", node.gateway.tcpPort())) {
            first.getOutputStream().write(new byte[2]);
            try (SocketClient next = SocketClient.to(node.gateway.tcpPort()).send(TestClient.connect("acme"))) {
                next.next(Connected.class);
            }
            for (int i = 0; i < TestSettings.SOCKETS_PER_ADDRESS; i++) {
                boolean tcp = i % 2 == 0;
                crowd.add(new Socket("127.0.0.1", tcp ? node.gateway.tcpPort() : node.gateway.httpPort()));
            }
            assertThat(untilClosed(first)).isEmpty();
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    @Test
    void crowdOfSilentSocketsGivesWayToAClientThatLogsIn() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                silent.add(i % 2 == 0 ? http("") : new Socket("127.0.0.1", node.gateway.tcpPort()));
            }
            try (SocketClient client = SocketClient.to(node.gateway.tcpPort()).send(TestClient.connect("acme"))) {
                client.next(Connected.class);
            }
            try (Socket operator = http("GET /v1/x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
                assertThat(untilClosed(operator)).contains("routes /v1/x");
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
