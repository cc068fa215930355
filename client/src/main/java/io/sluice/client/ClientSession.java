package io.sluice.client;

import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Close;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Decided;
import io.sluice.protocol.frame.DeferredListed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.GroupDurability;
import io.sluice.protocol.frame.GroupPartitions;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.Held;
import io.sluice.protocol.frame.LeaderHint;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.SchedulesListed;
import io.sluice.protocol.frame.Throttled;
import io.sluice.protocol.frame.Warning;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a client's connection. It connects, sends heartbeats, reconnects, matches responses to requests, and notifies
 * the producers, consumers and other {@link Channel}s of each change.
 *
 * <p>The client also <em>moves</em> to another node while its connection is still open: when the server sends GOAWAY,
 * stops responding, or suggests the node that leads the client's queues. The old connection is closed only once the new
 * one is open.
 *
 * <p><em>Confined to:</em> the client's event loop, except where a method says otherwise. The comment "Any thread"
 * marks a method that any thread may call.
 */
final class ClientSession {
    private static final Logger LOG = LoggerFactory.getLogger(SluiceClient.class);

    /** The number of half heartbeat intervals without input after which the connection is closed. */
    private static final int MAX_SILENT_TICKS = 5;

    /** The longest interval between two calls of {@link Link#probe}, which detects an unresponsive server. */
    private static final int MAX_PROBE_MS = 500;

    private static final long CLOSE_WAIT_MS = 2_000;

    private final ClientOptions options;
    private final Vertx vertx;
    private final Context loop;
    private final Callbacks callbacks;
    private final WaitTimer waitTimer;
    private final Dialer dialer;
    private final NodeRotation endpoints;
    private final JitteredBackoff backoff;
    private final Router router = new Router();
    private final ReplyChannel replies = new ReplyChannel(this);
    private final ReceiptChannel receipts = new ReceiptChannel(this);
    private final Map<String, Durability> durabilities = new ConcurrentHashMap<>();
    private final Set<Channel> channels = new LinkedHashSet<>();
    private final Map<Integer, PendingRequest> requests = new HashMap<>();
    private final Promise<Void> firstConnection = Promise.promise();
    private int lastRequestId;
    private int keyChangeCount;
    private long heartbeatTimer = -1;
    private String key;
    private byte[] resumeToken = new byte[0];
    private @Nullable Link link;
    private @Nullable NodeAddress endpoint;
    /** The connection for which the client is looking for a replacement. */
    private @Nullable Link leaving;

    private @Nullable SluiceException ended;
    private @Nullable Promise<Void> closing;
    private volatile long features;
    private volatile int maxMessageBytes = Integer.MAX_VALUE;

    ClientSession(ClientOptions options, Vertx vertx, Context loop, Callbacks callbacks, WaitTimer waitTimer) {
        this.waitTimer = waitTimer;
        this.options = options;
        this.vertx = vertx;
        this.loop = loop;
        this.callbacks = callbacks;
        this.dialer = new Dialer(vertx, loop, options);
        this.key = options.key();
        channels.add(replies);
        this.endpoints = new NodeRotation(options.seeds());
        this.backoff = new JitteredBackoff(
                options.minBackoffMs(),
                options.maxBackoffMs(),
                () -> ThreadLocalRandom.current().nextDouble());
    }

    // Methods for the channels

    /**
     * Runs a task on the event loop. Does nothing once the client is closed, because its event loop may be gone. Any
     * thread may call it.
     */
    void onLoop(Runnable task) {
        if (!callbacks.isClosed()) {
            loop.runOnContext(nothing -> task.run());
        }
    }

    /** Returns whether the caller runs on the event loop's thread, which other contexts may share. Any thread. */
    boolean isLoop() {
        return VertxRuntime.isOnEventLoop(loop);
    }

    /** Any thread. */
    Context loop() {
        return loop;
    }

    /** Any thread. */
    Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the size of the largest message that the server accepts. Any thread. */
    int maxMessageBytes() {
        return maxMessageBytes;
    }

    /** Any thread. */
    ClientOptions options() {
        return options;
    }

    /** Returns whether the server has confirmed all these {@link io.sluice.protocol.frame.Features}. Any thread. */
    boolean has(long wanted) {
        return (wanted & ~features) == 0;
    }

    /** Returns the error message for a feature that the server does not support. */
    static String unsupported(String what) {
        return "the server does not know " + what
                + ": upgrade all its nodes and raise a held format version, then connect again";
    }

    /** Any thread. */
    WaitTimer waitTimer() {
        return waitTimer;
    }

    Router router() {
        return router;
    }

    void later(long delayMs, Runnable task) {
        vertx.setTimer(Math.max(1, delayMs), id -> task.run());
    }

    /** As {@link #later}, and returns a task that cancels the timer. */
    Runnable timer(long delayMs, Runnable task) {
        long id = vertx.setTimer(delayMs, fired -> task.run());
        return () -> vertx.cancelTimer(id);
    }

    /** Any thread. */
    ReplyChannel replies() {
        return replies;
    }

    /** Any thread. */
    ReceiptChannel receipts() {
        return receipts;
    }

    /** Returns the durability that the server last reported for the group. Any thread. */
    Durability durability(String group) {
        return durabilities.getOrDefault(Partitions.stored(group), Durability.UNKNOWN);
    }

    void register(Channel channel) {
        if (ended != null) {
            channel.ended(ended);
            return;
        }
        channels.add(channel);
        if (link != null) {
            channel.connected(link);
        }
    }

    void unregister(Channel channel) {
        channels.remove(channel);
    }

    /**
     * Sends a request under a new request id, unless {@code on} is no longer the current connection. If the connection
     * ends before the response arrives, the request is dropped without a callback.
     */
    void request(Link on, PendingRequest request, Function<Integer, Frame> frame) {
        if (on == link) {
            int id = ++lastRequestId;
            Frame made = frame.apply(id);
            requests.put(id, request);
            if (has(made.neededFeatures())) {
                on.send(made);
            } else {
                refused(new Failure(id, ErrorCode.UNAVAILABLE, unsupported("the options of this " + made.type())));
            }
        }
    }

    // Connecting

    /**
     * Starts to connect. The promise completes with the first connection. It fails when every seed, which is a node
     * address in the client's options, has failed once, or one has refused the credentials.
     */
    Promise<Void> start() {
        onLoop(() -> dial(endpoints.count()));
        return firstConnection;
    }

    private void dial(int attemptsLeft) {
        if (ended != null || closing != null || link != null) {
            return;
        }
        dialer.dial(endpoints.next(), key, resumeToken)
                .onSuccess(this::connected)
                .onFailure(failure -> dialFailed(failure, attemptsLeft - 1));
    }

    private void dialFailed(Throwable failure, int attemptsLeft) {
        SluiceException reason = failure instanceof SluiceException known
                ? known
                : new SluiceException(ErrorCode.INTERNAL, String.valueOf(failure));
        boolean first = !firstConnection.future().isComplete();
        if (isFinal(reason.code(), first) || (first && attemptsLeft <= 0)) {
            end(reason);
        } else if (first) {
            dial(attemptsLeft);
        } else {
            callbacks.error(reason);
            later(backoff.nextMs(), () -> dial(1));
        }
    }

    /**
     * Returns whether a retry is pointless: the credentials were refused, or the first attempt's protocol version was.
     */
    private static boolean isFinal(ErrorCode code, boolean first) {
        return code == ErrorCode.UNAUTHENTICATED
                || code == ErrorCode.FORBIDDEN
                || (first && code == ErrorCode.BAD_FRAME);
    }

    private void connected(Dialer.Dialed dialed) {
        if (ended != null || closing != null || link != null) {
            dialed.link().close();
            return;
        }
        attach(dialed);
        firstConnection.tryComplete();
        callbacks.state(ClientState.CONNECTED);
    }

    private void attach(Dialer.Dialed dialed) {
        Link opened = dialed.link();
        Connected answer = dialed.connected();
        link = opened;
        endpoint = dialed.endpoint();
        opened.handlers(this::received, this::lost);
        resumeToken = answer.resumeToken();
        features = answer.features();
        maxMessageBytes = answer.maxMessageBytes();
        endpoints.learn(answer.endpoints());
        backoff.reset();
        int tickMs = Math.max(5, answer.heartbeatMs() / 2);
        armHeartbeat(opened, tickMs);
        armProbe(opened, Math.min(tickMs, MAX_PROBE_MS));
        new ArrayList<>(channels).forEach(channel -> channel.connected(opened));
    }

    /**
     * Schedules the next heartbeat check. A periodic timer would fire several times at once after a pause of this
     * process, which would look like a silent server.
     */
    private void armHeartbeat(Link watched, int tickMs) {
        heartbeatTimer = vertx.setTimer(tickMs, id -> {
            if (watched.tick(MAX_SILENT_TICKS)) {
                watched.send(new Heartbeat());
            }
            if (link == watched) {
                armHeartbeat(watched, tickMs);
            }
        });
    }

    private void armProbe(Link watched, int probeMs) {
        later(probeMs, () -> {
            if (link == watched) {
                watched.probe();
                leave(watched, "the server does not answer: trying another one");
                armProbe(watched, probeMs);
            }
        });
    }

    private void leave(Link from, String why) {
        if (from.isToBeLeft() && from != leaving) {
            leaving = from;
            callbacks.error(new SluiceException(ErrorCode.UNAVAILABLE, why));
            move(from);
        }
    }

    /**
     * Switches to a new connection that logs in with another API key. Until the server has accepted that key, all other
     * connection attempts use the previous key. Any thread may call it.
     */
    Promise<Void> useKey(String newKey) {
        Promise<Void> used = Promise.promise();
        onLoop(() -> {
            if (ended != null) {
                used.fail(ended);
                return;
            }
            Link from = link;
            NodeAddress target = endpoint == null ? endpoints.next() : endpoint;
            keyChangeCount++;
            dialer.dial(target, newKey, resumeToken)
                    .andThen(done -> keyChangeCount--)
                    .onSuccess(dialed -> {
                        key = newKey;
                        if (from != null && link == from && ended == null && closing == null) {
                            disconnect(from);
                        }
                        connected(dialed);
                        used.complete();
                    })
                    .onFailure(used::fail);
        });
        return used;
    }

    // Frames

    private void received(Frame frame) {
        switch (frame.type()) {
            case PRODUCER_OPENED -> answered(((io.sluice.protocol.frame.ProducerOpened) frame).requestId(), frame);
            case SUBSCRIBED -> answered(((io.sluice.protocol.frame.Subscribed) frame).requestId(), frame);
            case RECEIVED -> answered(((io.sluice.protocol.frame.Received) frame).requestId(), frame);
            case RECEIPTS_SETTLED -> answered(((io.sluice.protocol.frame.ReceiptsSettled) frame).requestId(), frame);
            case DECIDED -> answered(((Decided) frame).requestId(), frame);
            case DEFERRED_LISTED -> answered(((DeferredListed) frame).requestId(), frame);
            case SCHEDULES_LISTED -> answered(((SchedulesListed) frame).requestId(), frame);
            case REPLIES_OPENED -> answered(((RepliesOpened) frame).requestId(), frame);
            case REPLIED -> replies.replied((Replied) frame);
            case DURABILITY ->
                durabilities.put(((GroupDurability) frame).group(), ((GroupDurability) frame).durability());
            case PARTITIONS ->
                List.copyOf(channels).forEach(channel -> channel.partitionsChanged((GroupPartitions) frame));
            case ERROR -> refused((Failure) frame);
            case GOAWAY -> goAway((GoAway) frame);
            case LEADER_HINT -> follow((LeaderHint) frame);
            case THROTTLED -> throttled((Throttled) frame);
            case HELD -> waitTimer.held(((Held) frame).limit(), ((Held) frame).scope(), 0);
            case WARNING -> LOG.warn("{}", ((Warning) frame).message());
            case HEARTBEAT, CONNECTED -> {}
            case CLOSED -> lost("the server closed the session");
            default -> router.route(frame);
        }
    }

    private void answered(int requestId, Frame frame) {
        PendingRequest request = requests.remove(requestId);
        if (request != null) {
            request.answered().accept(frame);
        }
    }

    private void refused(Failure failure) {
        waitTimer.refused(failure.message(), failure.retryAfterMs());
        PendingRequest request = requests.remove(failure.requestId());
        if (request != null) {
            request.refused().accept(failure);
        } else {
            SluiceException refusal = new SluiceException(failure.code(), failure.message());
            replies().refused(failure.requestId(), refusal);
            callbacks.error(refusal);
        }
    }

    private void throttled(Throttled frame) {
        if (frame.waitMs() > 0) {
            waitTimer.held(frame.limit(), frame.scope(), has(Features.HOLDS) ? 0 : frame.waitMs());
        }
        callbacks.throttled(new ClientListener.Throttle(
                frame.limit(), frame.scope(), frame.waitMs(), frame.tokensLeft(), frame.perSecond()));
    }

    private void goAway(GoAway frame) {
        endpoints.prefer(frame.endpoints());
        Link from = link;
        if (from != null) {
            from.dismissed(frame.endpoints().size() + endpoints.count() - 1);
            leave(from, "the server is disconnecting its clients: " + frame.message());
        }
    }

    /**
     * Connects to another node, and closes the current connection only once that has succeeded. The connection is kept
     * meanwhile because, if no node accepts clients, the current node may be the first to serve again.
     */
    private void move(Link from) {
        if (link != from || ended != null || closing != null) {
            return;
        }
        if (!from.isToBeLeft()) {
            leaving = null;
            backoff.reset();
            return;
        }
        dialer.dial(endpoints.nextBut(endpoint), key, resumeToken)
                .onSuccess(dialed -> {
                    if (link == from && ended == null && closing == null) {
                        disconnect(from);
                    }
                    connected(dialed);
                })
                .onFailure(failure -> {
                    from.refusedElsewhere();
                    later(backoff.nextMs(), () -> move(from));
                });
    }

    /**
     * Moves to the leader that the server suggests, but only if the application has listed it as a seed, because the
     * application may have reasons to avoid other addresses. If the move is not possible now, the client stays, and the
     * server sends its hint again later.
     */
    private void follow(LeaderHint hint) {
        Link from = link;
        NodeAddress leader = endpoints.seed(hint.endpoint());
        if (from == null || leader == null || !mayMove(from)) {
            return;
        }
        dialer.dial(leader, key, resumeToken).onSuccess(dialed -> {
            if (mayMove(from)) {
                detach(from);
                attach(dialed);
            } else {
                dialed.link().close();
            }
        });
    }

    private boolean mayMove(Link from) {
        return link == from
                && ended == null
                && closing == null
                && keyChangeCount == 0
                && !from.isPinned()
                && requests.isEmpty()
                && channels.stream().allMatch(Channel::mayMove);
    }

    private void disconnect(Link old) {
        detach(old);
        if (closing == null) {
            callbacks.state(ClientState.RECONNECTING);
        }
    }

    /**
     * Closes a connection without sending CLOSE, so that the next connection can resume its producers and consumers.
     */
    private void detach(Link old) {
        link = null;
        old.close();
        vertx.cancelTimer(heartbeatTimer);
        waitTimer.disconnected();
        requests.clear();
        router.clear();
        new ArrayList<>(channels).forEach(Channel::disconnected);
    }

    private void lost(String reason) {
        Link old = link;
        if (old == null) {
            return;
        }
        disconnect(old);
        if (closing != null) {
            closing.tryComplete();
            return;
        }
        callbacks.error(new SluiceException(ErrorCode.UNAVAILABLE, reason));
        later(backoff.nextMs(), () -> dial(1));
    }

    // Closing

    /** Returns the exception for an operation on a closed client. Any thread. */
    static SluiceException closed() {
        return new SluiceException(ErrorCode.UNAVAILABLE, "the client was closed");
    }

    /**
     * Sends CLOSE, and waits briefly for the response. Publishers and consumers should be closed first. Any thread may
     * call it.
     */
    Promise<Void> close() {
        Promise<Void> closed = Promise.promise();
        onLoop(() -> {
            closing = Promise.promise();
            closing.future().onComplete(result -> {
                end(closed());
                closed.tryComplete();
            });
            if (link == null) {
                closing.tryComplete();
            } else {
                link.send(new Close());
                later(CLOSE_WAIT_MS, () -> lost("the server did not respond to CLOSE"));
            }
        });
        return closed;
    }

    private void end(SluiceException reason) {
        if (ended != null) {
            return;
        }
        ended = reason;
        new ArrayList<>(channels).forEach(channel -> channel.ended(reason));
        channels.clear();
        dialer.close();
        firstConnection.tryFail(reason);
        if (closing == null) {
            callbacks.error(reason);
        }
        callbacks.state(ClientState.CLOSED);
    }
}
