package io.sluice.mixed.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One socket for HTTP requests. The JDK's client cannot close its idle sockets, which the heap account charges, and
 * repeats some requests by itself.
 */
final class HttpLink {
    /** A node may close a socket that is idle for much longer. */
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(3);

    private final URI address;
    private @Nullable Socket socket;
    private InputStream in;
    private long usedNs;

    HttpLink(URI address) {
        this.address = address;
    }

    Reply send(String method, String path, Map<String, String> headers, byte[] body) {
        try {
            if (socket == null || System.nanoTime() - usedNs > FRESH_NS) {
                open();
            }
            StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
            headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
            head.append("Host: " + address.getAuthority() + "\r\nContent-Length: " + body.length + "\r\n\r\n");
            ByteArrayOutputStream request = new ByteArrayOutputStream();
            request.writeBytes(head.toString().getBytes(UTF_8));
            request.writeBytes(body);
            request.writeTo(socket.getOutputStream());
            Reply reply = read();
            usedNs = System.nanoTime();
            return reply;
        } catch (IOException e) {
            close();
            return new Reply(0, e.toString().getBytes(UTF_8));
        }
    }

    private void open() throws IOException {
        close();
        socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Nodes.PATIENCE.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
    }

    private Reply read() throws IOException {
        int status = Integer.parseInt(line().substring(9, 12));
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.toLowerCase(Locale.ROOT).split(":", 2);
            headers.put(parts[0], parts[1].strip());
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (headers.containsKey("transfer-encoding")) {
            for (int size = -1; size != 0; line()) {
                size = Integer.parseInt(line(), 16);
                body.writeBytes(bytes(size));
            }
        } else {
            body.writeBytes(bytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        }
        if (status >= 400 || "close".equals(headers.get("connection"))) {
            close();
        }
        return new Reply(status, body.toByteArray());
    }

    private byte[] bytes(int count) throws IOException {
        byte[] bytes = new byte[count];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            socket = null;
        }
    }
}
