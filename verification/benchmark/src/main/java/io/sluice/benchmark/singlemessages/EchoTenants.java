package io.sluice.benchmark.singlemessages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.ClientLoop;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@link FsyncEcho} in its own JVM, and its clients. It shows the limit of the machine. */
final class EchoTenants implements TenantBroker {
    private final Process process;
    private final Vertx vertx = ClientLoop.start();
    private final NetClient client = vertx.createNetClient();
    private final List<NetSocket> producers = new ArrayList<>();

    EchoTenants(Options options, TenantLoad load) throws IOException {
        Path file = Files.createTempFile(Files.createDirectories(options.folder()), "echo-", ".bin");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FsyncEcho.class.getName(),
                        file.toString(),
                        String.valueOf(load.tenantCount()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        int port = Integer.parseInt(process.inputReader(UTF_8).readLine());
        for (int i = 0; i < load.tenantCount(); i++) {
            int tenant = i;
            producers.add(connect(port, RecordParser.newFixed(1, confirm -> load.answered(null))));
            connect(
                    port,
                    RecordParser.newFixed(
                            TenantLoad.SIZE_BYTES, body -> load.received(tenant, ByteBuffer.wrap(body.getBytes()))));
        }
    }

    private NetSocket connect(int port, Handler<Buffer> reader) {
        return client.connect(port, "127.0.0.1")
                .map(socket -> socket.handler(reader))
                .await();
    }

    @Override
    public String terms() {
        return "one thread of one process fsyncs all messages that have arrived, and then confirms and forwards them."
                + " There are no acks.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return List.of(process.toHandle());
    }

    @Override
    public void send(int tenant, byte[] body) {
        producers.get(tenant).write(Buffer.buffer(body));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        vertx.close().await();
    }
}
