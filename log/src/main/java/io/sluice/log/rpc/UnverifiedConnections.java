package io.sluice.log.rpc;

import io.sluice.log.rpc.RpcRefusals.Reason;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Protects the Raft port from idle connections of unknown callers. An incoming connection is <em>unverified</em> until
 * it has sent a complete request of this cluster. It is closed if that takes more than 5 s.
 *
 * <p>If there are too many unverified connections, the oldest is closed. A real node sends its first request at once,
 * so idle connections cannot lock it out. Safe for any thread.
 */
final class UnverifiedConnections {
    static final int MAX_COUNT = 256;
    private static final long MAX_MS = 5_000;

    private final Vertx vertx;
    private final RpcRefusals refusals;
    private final Map<NetSocket, Long> timers = new LinkedHashMap<>();

    UnverifiedConnections(Vertx vertx, RpcRefusals refusals) {
        this.vertx = vertx;
        this.refusals = refusals;
    }

    void add(NetSocket socket) {
        NetSocket oldest = null;
        synchronized (this) {
            if (timers.size() >= MAX_COUNT) {
                Iterator<NetSocket> all = timers.keySet().iterator();
                oldest = all.next();
            }
            timers.put(socket, vertx.setTimer(MAX_MS, none -> drop(socket, Reason.SILENT, "no request within 5 s")));
        }
        if (oldest != null) {
            drop(oldest, Reason.CROWD, "too many connections without a request");
        }
    }

    /** Stops tracking a connection that has sent a request or has closed. Returns whether it was tracked. */
    synchronized boolean remove(NetSocket socket) {
        Long timer = timers.remove(socket);
        if (timer != null) {
            vertx.cancelTimer(timer);
        }
        return timer != null;
    }

    private void drop(NetSocket socket, Reason reason, String why) {
        if (remove(socket)) {
            refusals.refuse(reason, socket.remoteAddress(), why);
            socket.close();
        }
    }
}
