package io.sluice.systemtests;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Carries TCP connections to a port of this machine, and breaks them when a test asks for it. */
final class Relay implements AutoCloseable {
    private static final int WAIT_S = 30;
    private static final String HOST = "127.0.0.1";

    private final Set<NetSocket> open = ConcurrentHashMap.newKeySet();
    private final NetClient client;
    private final NetServer server;
    private final AtomicBoolean losesRequest = new AtomicBoolean();
    private final AtomicBoolean losesAnswer = new AtomicBoolean();
    private volatile boolean blocked;
    private volatile int targetPort;

    Relay(Vertx vertx, int firstTargetPort) throws Exception {
        targetPort = firstTargetPort;
        client = vertx.createNetClient();
        server = vertx.createNetServer()
                .connectHandler(from -> {
                    if (blocked) {
                        from.close();
                        return;
                    }
                    from.pause();
                    client.connect(targetPort, HOST)
                            .onSuccess(to -> join(from, to))
                            .onFailure(refused -> from.close());
                })
                .listen(0, HOST)
                .toCompletionStage()
                .toCompletableFuture()
                .get(WAIT_S, TimeUnit.SECONDS);
    }

    private void join(NetSocket from, NetSocket to) {
        open.add(from);
        to.closeHandler(end -> from.close());
        from.closeHandler(end -> {
            open.remove(from);
            to.close();
        });
        to.handler(bytes -> carry(bytes, from, losesAnswer));
        from.handler(bytes -> carry(bytes, to, losesRequest));
        from.resume();
    }

    private void carry(Buffer bytes, NetSocket to, AtomicBoolean loses) {
        if (blocked || loses.getAndSet(false)) {
            to.close();
        } else {
            to.write(bytes);
        }
    }

    /** While it is blocked, nothing passes. */
    void block(boolean isBlocked) {
        blocked = isBlocked;
    }

    /** The next bytes from a client are lost, and their connection breaks. */
    void cutAtNextRequest() {
        losesRequest.set(true);
    }

    /** The next bytes for a client are lost, and their connection breaks. */
    void cutAtNextAnswer() {
        losesAnswer.set(true);
    }

    /** Applies to new connections. */
    void leadTo(int port) {
        targetPort = port;
    }

    int port() {
        return server.actualPort();
    }

    void cutAll() {
        open.forEach(NetSocket::close);
    }

    @Override
    public void close() {
        server.close();
        client.close();
    }
}
