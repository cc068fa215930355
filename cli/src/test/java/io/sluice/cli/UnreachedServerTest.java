package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hints depend on what the JDK and Netty throw, so these tests use real sockets. */
class UnreachedServerTest {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path dir;

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void anUnknownAuthorityIsNamed() {
        run("ca", "init", "--dir", dir.toString());
        JsonObject made =
                new JsonObject(run("ca", "issue", "n1", "--host=127.0.0.1", "--json", "--dir", dir.toString()));
        PemKeyCertOptions own = new PemKeyCertOptions()
                .addCertPath(made.getString("certificate"))
                .addKeyPath(made.getString("key"));

        String address = serve(new NetServerOptions().setSsl(true).setKeyCertOptions(own), NetSocket::close);

        assertThat(listTenants("https://" + address)).contains("certificate that is not trusted: --tls-trust");
    }

    @Test
    void aServerThatClosesMayWantTls() {
        String address = serve(new NetServerOptions(), NetSocket::close);

        assertThat(listTenants("http://" + address)).contains("closed the connection without a response");
    }

    @Test
    void aPortOfAnotherProtocolIsNamedAsACause() {
        String silent = serve(new NetServerOptions(), NetSocket::close);
        String amqp = serve(new NetServerOptions(), socket -> socket.end(Buffer.buffer("AMQP\0\0\t\1")));

        assertThat(listTenants("http://" + silent)).contains("another protocol, give the HTTP port");
        assertThat(listTenants("https://" + silent)).contains("another protocol, give the HTTP port");
        assertThat(receive("sluice://acme:key@" + silent)).contains("another protocol, give the node's port");
        assertThat(receive("sluice://acme:key@" + amqp)).contains("this port speaks AMQP: give the node's port");
    }

    @Test
    void anAnswerThatBreaksOffIsNotBlamedOnTls() {
        String address = serve(
                new NetServerOptions(),
                socket -> socket.end(Buffer.buffer("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{")));

        assertThat(listTenants("http://" + address))
                .contains("no response from")
                .doesNotContain("TLS");
    }

    @Test
    void aServerOfPlainHttpIsRecognizedThroughTls() {
        String address = serve(new NetServerOptions(), socket -> socket.write("HTTP/1.1 400 Bad Request\r\n\r\n"));

        assertThat(listTenants("https://" + address)).contains("does not use TLS");
        assertThat(receive("sluices://acme:key@" + address)).contains("this port speaks HTTP");
    }

    @Test
    void aPortWithoutListenerIsNamed() throws Exception {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));

            assertThat(receive("sluice://acme:key@127.0.0.1:" + reserved.getLocalPort()))
                    .contains("nothing listens there");
        }
    }

    private String serve(NetServerOptions options, Consumer<NetSocket> answer) {
        return "127.0.0.1:"
                + vertx.createNetServer(options)
                        .connectHandler(socket -> socket.handler(request -> answer.accept(socket)))
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
    }

    private String listTenants(String server) {
        return run("tenant", "list", "--server", server, "--admin-token", "token");
    }

    private String receive(String url) {
        return run("receive", "orders/created", "--url", url);
    }

    private String run(String... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        Main.execute(Map.of("XDG_CONFIG_HOME", dir.toString()), out, out, words);
        return text.toString();
    }
}
