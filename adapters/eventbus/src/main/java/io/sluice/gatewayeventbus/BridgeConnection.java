package io.sluice.gatewayeventbus;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One client from accept to close: cuts its frames, logs it in, and keeps the frames in order. */
final class BridgeConnection extends SocketAdapterClient {
    /** Publishes may wait up to this size before reading stops. Until then pings, replies and acks pass them. */
    static final int READ_AHEAD_BYTES = 1 << 20;

    /** A TCP client that pings regularly counts as gone after so long without a byte. */
    static final int PING_SILENCE_MS = 120_000;

    /** For the fields of a frame beside its message. */
    private static final int ENVELOPE_BYTES = 1024;

    private static final int LOGIN_PATIENCE_MS = 20_000;
    private static final int MIN_RETRY_MS = 100;
    private static final int DRAIN_STEP_MS = 100;
    private static final int DRAIN_STEPS = 300;

    private static final LinkTraits TRAITS =
            LinkTraits.of(EventBusProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY).withHeap(2_000, 700, 0);

    final BridgeLoop loop;
    final BridgeTransport transport;
    final BridgeOutput out;
    final ReadingClock clock;

    private final BridgeLogin login = new BridgeLogin(this);
    private @Nullable BridgeParts parts;

    /** Why the node ends the connection; null until that is known. */
    private @Nullable BridgeFailure farewell;

    private boolean pinged;
    private boolean paused;
    private boolean holdsFrame;
    private boolean stopped;
    private boolean hungUp;
    private boolean progressed;

    BridgeConnection(BridgeLoop loop, Wire wire) {
        super(loop.services(), wire, loop.meters(), TRAITS);
        this.loop = loop;
        this.transport = BridgeTransport.of(wire);
        this.out = new BridgeOutput(wire, transport, output, loop.meters());
        this.clock = new ReadingClock(loop.services().timers());
    }

    void open() {
        wire.whenReadingChanges(this::updateClock);
        if (transport == BridgeTransport.TCP) {
            start();
        } else {
            start(new WebSocketMessages(this, transport == BridgeTransport.SOCKJS));
            out.open();
            if (BridgeTransport.pathOf(wire).equals(EventBusProtocol.PATH)) {
                String remedy =
                        "this path is for SockJS: open a plain WebSocket at " + EventBusProtocol.WEB_SOCKET_PATH;
                end(BridgeFailure.of(ErrorCode.NOT_FOUND, remedy));
            } else {
                login.byUrl(wire.uri());
            }
        }
    }

    /** Only after the login. */
    BridgeParts parts() {
        return Objects.requireNonNull(parts);
    }

    @Override
    public void loggedIn() {
        parts = BridgeParts.of(this);
        wire.readToEnd();
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        if (bytes.readableBytes() < Integer.BYTES) {
            return 0;
        }
        long length = bytes.getUnsignedInt(bytes.readerIndex());
        int max = parts == null ? Wire.MAX_BYTES_BEFORE_LOGIN : gateway.maxPublishBytes() + ENVELOPE_BYTES;
        if (length > max) {
            String remedy = parts == null ? " before the login: log in with a smaller one" : ": send smaller messages";
            broken("the frame has " + length + " bytes, at most " + max + " are allowed" + remedy);
            return 0;
        }
        return Integer.BYTES + (int) length;
    }

    @Override
    public void frame(ByteBuf bytes) {
        progressed = true;
        if (!ByteBufUtil.isText(bytes.skipBytes(Integer.BYTES), StandardCharsets.UTF_8)) {
            broken("the frame is not valid UTF-8: send binary data as base64");
            return;
        }
        BridgeFrame frame;
        try {
            frame = BridgeFrame.parse(bytes.toString(StandardCharsets.UTF_8));
        } catch (Refusal malformed) {
            broken(malformed.reason);
            return;
        }
        admit(frame, bytes.readableBytes(), Hold.MAX_MS);
    }

    /** Returns whether the frame may be served now. One whose key cannot be checked yet waits, with all later ones. */
    private boolean checkLogin(BridgeFrame frame, int bytes, long patienceMs) {
        try {
            login.byFrame(frame);
            return !stopped;
        } catch (Refusal passing) {
            long pauseMs = Math.max(MIN_RETRY_MS, passing.retryAfterMs);
            long leftMs = passing.ofRate ? patienceMs : Math.min(patienceMs, LOGIN_PATIENCE_MS);
            if (pauseMs > leftMs) {
                throw passing;
            }
            holdBack(true, bytes);
            gateway.after(pauseMs, () -> {
                holdBack(false, -bytes);
                if (!stopped) {
                    admit(frame, bytes, leftMs - pauseMs);
                }
            });
            return false;
        }
    }

    private void holdBack(boolean on, int bytes) {
        holdsFrame = on;
        updateClock();
        input.pause(on);
        wire.inflow().charge(bytes);
    }

    private void admit(BridgeFrame frame, int bytes, long patienceMs) {
        try {
            if (checkLogin(frame, bytes, patienceMs)) {
                serve(frame);
            }
        } catch (Refusal refusal) {
            out.error(frame.address, frame.replyAddress, BridgeFailure.of(refusal));
        } catch (BridgeFailure failure) {
            out.error(frame.address, frame.replyAddress, failure);
        }
    }

    private void serve(BridgeFrame frame) {
        if (frame.problem != null) {
            throw BridgeFailure.of(ErrorCode.BAD_FRAME, frame.problem);
        }
        String type = frame.type;
        switch (type == null ? "" : type) {
            case "ping" -> ping();
            case "send" -> session().sends().serve(frame, addressOf(frame), true);
            case "publish" -> session().sends().serve(frame, addressOf(frame), false);
            case "register" -> session().handlers().register(frame, addressOf(frame));
            case "unregister" -> session().handlers().unregister(addressOf(frame));
            default -> {
                String unknown = transport == BridgeTransport.TCP ? "unknown_type" : "invalid_type";
                throw BridgeFailure.of(
                        type == null ? "missing_type" : unknown,
                        "type must be send, publish, register, unregister or ping");
            }
        }
    }

    private BridgeParts session() {
        if (parts == null) {
            throw BridgeFailure.of("not_logged_in", BridgeLogin.REMEDY);
        }
        return parts;
    }

    private static String addressOf(BridgeFrame frame) {
        if (frame.address == null) {
            throw BridgeFailure.of("missing_address", "the frame needs the field address");
        }
        return frame.address;
    }

    /** One ping may only be the login. A second one shows that the client pings regularly. */
    private void ping() {
        out.pong();
        if (pinged && parts != null && transport == BridgeTransport.TCP && !hungUp) {
            core.permitSilence(PING_SILENCE_MS);
        }
        pinged = true;
    }

    /** Runs the step when earlier publishes have their outcomes, or had some time to. Later frames wait for its end. */
    void inOrder(Supplier<Future<?>> step) {
        input.pause(true);
        Promise<Void> due = Promise.promise();
        due.future().onComplete(now -> step.get().onComplete(done -> input.pause(false)));
        Future<Void> idle = gateway.publisher.idle();
        if (idle.isComplete()) {
            due.complete();
        } else {
            gateway.finish(idle, due::tryComplete);
        }
    }

    @Override
    public void publisherFull(boolean full) {
        throttle();
    }

    /** A publish has its outcome. */
    void answered() {
        progressed = true;
        throttle();
    }

    /** Stops reading while too many publishes wait for credit or a rate. */
    void throttle() {
        boolean tooMany = gateway.publisher.isFull() && gateway.publisher.openBytes() >= READ_AHEAD_BYTES;
        if (tooMany != paused) {
            paused = tooMany;
            input.pause(tooMany);
        }
    }

    /** The wire is not read while any frame waits in the input, whatever the reason. */
    private void updateClock() {
        clock.run(wire.isReading() && !holdsFrame);
    }

    @Override
    public void replied(long number, ByteBuffer message) {
        parts().deliveries().addReply(number, message);
    }

    @Override
    protected void writable() {
        if (parts != null) {
            parts.deliveries().pump();
        }
        super.writable();
    }

    @Override
    public void heartbeatDue() {
        out.heartbeat();
    }

    /** Serves no further frame, and writes no further message. */
    void stopReading() {
        stopped = true;
        input.stop();
        if (parts != null) {
            parts.deliveries().end();
        }
    }

    /** The frames before the malformed one still count. */
    private void broken(String problem) {
        stopReading();
        whenDrained(DRAIN_STEPS, () -> core.broken(problem));
    }

    void refuseLogin(String reason) {
        end(BridgeFailure.of(ErrorCode.UNAUTHENTICATED, reason));
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        // The core says what our own protocol lacks.
        boolean stranger = parts == null && code == ErrorCode.BAD_FRAME && reason.contains("CONNECT");
        end(
                stranger
                        ? BridgeFailure.of(
                                "not_logged_in", reason.replace("CONNECT", "login") + ": " + BridgeLogin.REMEDY)
                        : BridgeFailure.of(code, reason));
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        stopReading();
        BridgeFailure why = BridgeFailure.of(code, reason);
        farewell = why;
        gateway.finish(gateway.publisher.idle(), () -> end(why));
    }

    /** Tells the client why, and closes. */
    private void end(BridgeFailure why) {
        if (!gateway.hasEnded()) {
            if (parts != null) {
                parts.awaited().failAll(why);
            }
            out.error(null, null, why);
            farewell = why;
            stop();
            gateway.linger(this::close);
        }
    }

    private void stop() {
        stopReading();
        gateway.end();
        if (parts != null) {
            parts.end();
        }
    }

    @Override
    public void close() {
        BridgeFailure why = farewell == null
                ? BridgeFailure.of(ErrorCode.UNAVAILABLE, "the node closes the connection: connect again")
                : farewell;
        end(why);
        out.close(String.valueOf(why.getMessage()));
    }

    @Override
    public void abort() {
        stop();
        out.abort();
    }

    boolean hasHungUp() {
        return hungUp;
    }

    @Override
    public boolean hungUp() {
        hungUp = true;
        out.mute();
        core.permitSilence(0);
        if (parts != null) {
            parts.deliveries().end();
            if (holdsFrame || input.hasWaiting()) {
                // Its acks may be among the frames that wait.
                parts.handlers().stopAll();
            }
        }
        return true;
    }

    @Override
    public boolean isDraining() {
        boolean any = progressed;
        progressed = false;
        return any || gateway.publisher.isDrainHeld();
    }

    @Override
    public void ended() {
        if (parts != null && hasUnsent()) {
            parts.handlers().closeAll();
        }
        whenDrained(DRAIN_STEPS, () -> {
            stop();
            core.closed();
        });
    }

    private boolean hasUnsent() {
        return core.tenant() != null
                && !gateway.hasEnded()
                && (gateway.publisher.openBytes() > 0 || parts().sends().holdsReplies());
    }

    /** Waits for the client's last publishes and replies, as long as they get on or wait for a rate. */
    private void whenDrained(int stepsLeft, Runnable last) {
        if (stepsLeft == 0 || !hasUnsent()) {
            last.run();
        } else {
            gateway.after(DRAIN_STEP_MS, () -> whenDrained(isDraining() ? DRAIN_STEPS : stepsLeft - 1, last));
        }
    }
}
