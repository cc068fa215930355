package io.sluice.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** An HTTP server on loopback whose answers a test decides. */
final class ScriptedAdminServer implements AutoCloseable {
    /** An answer that closes the connection without a response. */
    static final String LOST = "lost";
    /** An answer that says that the outcome is unknown, as to a request that generates a secret. */
    static final String UNKNOWN = "{\"detail\":\"send the header\"}";

    static final String UNAUTHENTICATED = "{\"detail\":\"wrong key\"}";

    private static final String RETRY_TOKEN = "sluice-retry-token:";

    /** Of the latest request; empty if it has none. */
    volatile String retryToken = "";

    private final ServerSocket server;
    private final UnaryOperator<String> answers;

    /** @param answers given the method, path and body of each request */
    ScriptedAdminServer(UnaryOperator<String> answers) throws IOException {
        this.answers = answers;
        this.server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(this::serve);
        thread.setDaemon(true);
        thread.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                answer(socket);
            } catch (IOException e) {
                // The test is over, or its request fails for want of an answer.
                continue;
            }
        }
    }

    private void answer(Socket socket) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        String request = in.readLine().replace(" HTTP/1.1", "");
        int bodyChars = 0;
        retryToken = "";
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                bodyChars = Integer.parseInt(line.substring(15).strip());
            } else if (line.toLowerCase(Locale.ROOT).startsWith(RETRY_TOKEN)) {
                retryToken = line.substring(RETRY_TOKEN.length()).strip();
            }
        }
        StringBuilder body = new StringBuilder();
        while (body.length() < bodyChars) {
            body.append((char) in.read());
        }
        String answer = answers.apply((request + " " + body).strip());
        if (answer.equals(LOST)) {
            return;
        }
        String status = answer.equals(UNKNOWN) ? "503 Unavailable\r\n" + RETRY_TOKEN + retryToken : "200 OK";
        status = answer.equals(UNAUTHENTICATED) ? "401 Unauthorized" : status;
        socket.getOutputStream()
                .write(("HTTP/1.1 " + status + "\r\nContent-Length: " + answer.length()
                                + "\r\nConnection: close\r\n\r\n" + answer)
                        .getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
