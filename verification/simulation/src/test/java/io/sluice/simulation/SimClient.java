package io.sluice.simulation;

import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Claimed;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Declared;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.PresenceChanged;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.RoutingChanged;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** A client's connection: opened on some node, watched by heartbeats, opened again elsewhere when it is lost. */
final class SimClient implements Socket.Receiver {
    private static final long HEARTBEAT_NS = 2_000 * World.MILLI_NS;
    private static final long SILENCE_NS = 6_000 * World.MILLI_NS;

    /** As the Java client asks a node that does not answer, and gives it up. */
    private static final long PROBE_NS = 500 * World.MILLI_NS;

    private static final int MAX_UNANSWERED = 6;
    private static final int MAX_IDLE = 8;

    final Cluster cluster;
    final SimGroup group;
    private final List<Use> uses = new ArrayList<>();
    private final Map<Integer, Consumer<Frame>> requests = new LinkedHashMap<>();
    private int lastRequest;
    private SimNode only;
    private String key = "key";
    private boolean sentSinceHeard;
    private int unansweredProbes;
    private int idleProbes;
    private Socket socket;
    private String node = "";
    private byte[] token = new byte[0];
    private long heardNs;
    private boolean ready;

    /** What the client does with its connection. */
    interface Use {
        void connected();

        void received(Frame frame);

        void lost();
    }

    SimClient(Cluster cluster, SimGroup group) {
        this.cluster = cluster;
        this.group = group;
        cluster.world.after(0, this::reconnect);
        watch();
        if (cluster.clientsLeaveEarly) {
            probe();
        }
    }

    void add(Use use) {
        uses.add(use);
    }

    /** It connects to no other node. */
    SimClient at(SimNode chosen) {
        only = chosen;
        return this;
    }

    SimClient withKey(String name) {
        key = name;
        return this;
    }

    void send(Frame frame) {
        if (socket != null) {
            sentSinceHeard = true;
            socket.send(cluster.misread.apply(frame));
        }
    }

    /** No answer comes if the connection ends first. */
    <T> void read(Function<StreamReader, Future<T>> request, Consumer<T> answer) {
        socket.read(request, answer);
    }

    /** No answer comes if the connection ends first. */
    <T> void ask(Function<Operations, Future<T>> request, Consumer<AsyncResult<T>> answer) {
        socket.ask(request, answer);
    }

    /** Abandons the connection. The request reaches the node up to 3 s later, and the close after it. */
    void sendLate(Runnable request) {
        socket.stall(cluster.world.drawNs(1_000, 3_000_000));
        request.run();
        socket.stall(cluster.world.drawNs(0, 500_000));
        drop();
    }

    int nextRequest() {
        return ++lastRequest;
    }

    /** A request with one answer. If the connection ends first, the answer is a failure. */
    void request(Function<Integer, Frame> frame, Consumer<Frame> answered) {
        requests.put(nextRequest(), answered);
        send(frame.apply(lastRequest));
    }

    /** Runs the task after a back-off, unless the connection ends first. */
    void later(Runnable task) {
        after(cluster.world.drawNs(20_000, 400_000), task);
    }

    void after(long delayNs, Runnable task) {
        Socket mine = socket;
        cluster.world.after(delayNs, () -> {
            if (ready && mine == socket) {
                task.run();
            }
        });
    }

    boolean ready() {
        return ready;
    }

    String node() {
        return node;
    }

    /** The connection breaks. */
    void drop() {
        if (socket != null) {
            socket.abort();
            gone();
        }
    }

    private void gone() {
        socket = null;
        ready = false;
        uses.forEach(Use::lost);
        requests.forEach((id, answered) -> answered.accept(new Failure(id, ErrorCode.UNAVAILABLE, "no connection")));
        requests.clear();
        cluster.world.after(cluster.world.drawNs(10_000, 500_000), this::reconnect);
    }

    private void reconnect() {
        if (socket != null) {
            return;
        }
        SimNode to = only != null && only.loop() != null ? only : cluster.someNode(node);
        if (to == null) {
            cluster.world.after(200 * World.MILLI_NS, this::reconnect);
            return;
        }
        node = to.id;
        heard();
        socket = Socket.connect(cluster.world, to, this);
        send(new Connect(1, 1, Features.inVersion(FormatVersion.NEWEST), 0, group.tenant, key, "test", token));
    }

    private void heard() {
        heardNs = cluster.world.nowNs();
        sentSinceHeard = false;
        unansweredProbes = 0;
        idleProbes = 0;
    }

    private void probe() {
        if (socket != null && (sentSinceHeard ? ++unansweredProbes > 1 : ++idleProbes >= MAX_IDLE)) {
            send(new Heartbeat());
        }
        if (socket != null && (unansweredProbes >= MAX_UNANSWERED || !socket.peerAlive())) {
            drop();
        }
        cluster.world.after(PROBE_NS, this::probe);
    }

    private void watch() {
        cluster.world.after(HEARTBEAT_NS, () -> {
            if (socket != null) {
                boolean silent = !cluster.clientsLeaveEarly && cluster.world.nowNs() - heardNs > SILENCE_NS;
                if (silent || !socket.peerAlive()) {
                    drop();
                } else {
                    socket.send(new Heartbeat());
                }
            }
            watch();
        });
    }

    @Override
    public void received(Socket from, Frame frame) {
        if (from != socket) {
            return;
        }
        heard();
        if (frame instanceof Connected connected) {
            token = connected.resumeToken();
            ready = true;
            uses.forEach(Use::connected);
        } else if (frame instanceof GoAway || frame instanceof Failure failure && failure.requestId() == 0) {
            drop();
        } else if (requests.containsKey(requestId(frame))) {
            requests.remove(requestId(frame)).accept(frame);
        } else {
            uses.forEach(use -> use.received(frame));
        }
    }

    private static int requestId(Frame frame) {
        return switch (frame.type()) {
            case ERROR -> ((Failure) frame).requestId();
            case RECEIVED -> ((Received) frame).requestId();
            case RECEIPTS_SETTLED -> ((ReceiptsSettled) frame).requestId();
            case CLAIMED -> ((Claimed) frame).requestId();
            case DECLARED -> ((Declared) frame).requestId();
            case PRESENCE_CHANGED -> ((PresenceChanged) frame).requestId();
            case ROUTING_CHANGED -> ((RoutingChanged) frame).requestId();
            default -> 0;
        };
    }

    @Override
    public void closed(Socket from) {
        if (from == socket) {
            gone();
        }
    }
}
