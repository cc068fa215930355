package io.sluice.gateway.session;

import io.sluice.gateway.read.ReadSession;
import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.scope.AcceptedLogin;
import io.sluice.gateway.session.scope.CancellableTimers;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ConsumerControl;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.PublishRules;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.Wire;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.NodeClients;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection from accept to close: first the login, then a {@link Session}, and heartbeats throughout. The
 * code of each protocol calls it as a {@link ClientConnection}, and is called back through its <em>link</em>, a
 * {@link ClientLink}.
 *
 * <p>Neither invalid input nor a bug in serving a request affects other connections; at worst, this one ends.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class Connection implements ClientConnection, ClientList.Listed {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    private static final int LINGER_MS = 300;
    /**
     * How much is read from a client that never logs in. Most of it is read only so that the client can receive its
     * refusal.
     */
    private static final int MAX_UNAUTHENTICATED_BYTES = 256 * 1024;

    /** The phases of a connection. */
    private enum State {
        LOGGING_IN,
        OPEN,
        /** The session has ended, or the connection ends without one. The link is about to close, or has closed. */
        ENDED
    }

    private final LoopContext loop;
    private final ClientLink link;
    private final Handshake handshake;
    private final ClientLiveness liveness;
    /** Cancelled at the close, so that many short connections that never log in leave nothing on the heap. */
    private final CancellableTimers timers;

    private final long openedNs;
    private State state = State.LOGGING_IN;
    private final LoginInput loginInput = new LoginInput();
    /** Whether the link has closed. */
    private boolean linkClosed;
    /**
     * Whether the end of the link counts as no crash. The protocol sets it when the client announces that it leaves;
     * MQTT sets it from the start.
     */
    private boolean leaving;

    private final ClientIdentity identity;
    /** Null before the login. Unlike the session, it stays after the end. */
    private @Nullable AcceptedLogin acceptedLogin;

    private @Nullable Session session;

    Connection(LoopContext loop, ClientLink link) {
        this.loop = loop;
        this.link = link;
        this.identity = new ClientIdentity(loop, link);
        this.handshake = new Handshake(loop);
        this.timers = new CancellableTimers(loop.timers());
        this.openedNs = loop.timers().nowNs();
        this.liveness = new ClientLiveness(link, openedNs);
    }

    @Override
    public void received(int bytes) {
        liveness.onReceived(loop.timers().nowNs());
        if (acceptedLogin == null) {
            if (loginInput.bytes() > MAX_UNAUTHENTICATED_BYTES) {
                link.abort();
            } else if (loginInput.bytes() > Wire.MAX_BYTES_BEFORE_LOGIN) {
                broken(Wire.TOO_MUCH_BEFORE_LOGIN);
            }
            loginInput.add(bytes);
        }
    }

    @Override
    public boolean expectLargeLogin(int bytes) {
        return loginInput.expectLarge(loop, link.peer(), bytes);
    }

    @Override
    public void run(Consumer<Operations> task) {
        if (session != null && state == State.OPEN) {
            try {
                task.accept(session);
            } catch (Refusal refusal) {
                link.refused(refusal);
            } catch (RuntimeException e) {
                failOnBug("a request", e);
            }
        }
    }

    @Override
    public void open(Login login) {
        if (state != State.ENDED) {
            try {
                logIn(login);
            } catch (Refusal refusal) {
                refuse(refusal);
            } catch (RuntimeException e) {
                failOnBug("a login", e);
            }
        }
    }

    private void failOnBug(String request, RuntimeException bug) {
        LOG.error("{} could not be served", request, bug);
        fail(new Refusal(ErrorCode.INTERNAL, "the node failed to serve " + request, 0));
    }

    @Override
    public void answerHeartbeat() {
        if (state == State.OPEN) {
            liveness.respondToHeartbeat();
        }
    }

    @Override
    public void logOut() {
        if (state != State.ENDED) {
            run(guarded -> endSession());
            state = State.ENDED;
            link.loggedOut();
            link.close();
        }
    }

    @Override
    public int silenceMs(int heartbeatMs) {
        return handshake.silenceMs(heartbeatMs);
    }

    private void logIn(Login login) {
        if (state != State.LOGGING_IN) {
            fail(Refusal.of(ErrorCode.BAD_FRAME, "the client is logged in already"));
            return;
        }
        AcceptedLogin granted = handshake.open(login, this, link);
        loginInput.release();
        acceptedLogin = granted;
        long tenantId = granted.principal().tenantId();
        link.peer().memory().join(tenantId, loop.weight(tenantId));
        liveness.setMaxSilence(login.silenceMs());
        SessionScope scope = new SessionScope(loop, granted, link, this);
        session = new Session(scope, granted.earlierOrigins(), loop.pulledSubscriptions);
        state = State.OPEN;
        identity.setName(login.clientName());
        loop.node().clients().add(granted.welcome().session(), granted.principal(), loop, this);
        link.loggedIn(granted.welcome());
        if (granted.earlierTicket() != null) {
            granted.earlierTicket().displace().run();
        }
    }

    /**
     * Refuses a login, and ends the connection. If many invalid credentials have recently come from the client's
     * network, the refusal of another one is delayed. The connection costs little while it waits.
     */
    private void refuse(Refusal refusal) {
        long delayMs = handshake.recordRefusalAndGetDelayMs(refusal, link);
        if (delayMs == 0) {
            fail(refusal);
        } else {
            state = State.ENDED;
            timers.after(delayMs, () -> {
                link.refused(refusal);
                closeSoon();
            });
        }
    }

    @Override
    public void broken(String problem) {
        fail(Refusal.of(ErrorCode.BAD_FRAME, problem));
    }

    @Override
    public void overloaded() {
        loop.node().meters().stalledConnections.add(1);
        fail(Refusal.of(
                ErrorCode.THROTTLED,
                "the node is short of memory, and this tenant's clients use a large part of it: send less at once"));
    }

    /**
     * Sends the client the refusal, and ends the connection without a grace period. The code {@code BAD_FRAME}, which a
     * late login gets too, is counted in the metrics. With any other code, the client counts as
     * {@link SessionScope#dismissed}.
     */
    private void fail(Refusal refusal) {
        if (state == State.ENDED) {
            return;
        }
        if (refusal.code == ErrorCode.BAD_FRAME) {
            loop.node().meters().badFrames.add(1);
        } else {
            setDismissed(true);
        }
        // The retry delay is dropped, since no protocol can send one with the end of a connection.
        link.refused(Refusal.of(refusal.code, refusal.reason));
        endSession();
        closeSoon();
    }

    @Override
    public void reportIgnored(@Nullable IgnoredSetting setting, String queue) {
        if (setting != null && acceptedLogin != null && state == State.OPEN) {
            identity.reportIgnored(acceptedLogin.principal(), setting, queue);
        }
    }

    @Override
    public void nameClient(String name) {
        identity.setName(name);
    }

    @Override
    public String clientName() {
        return identity.name();
    }

    /** Returns what operators see of the client, or null if the client has no session. */
    @Override
    public NodeClients.@Nullable Client view() {
        return session == null || acceptedLogin == null ? null : identity.listed(acceptedLogin, session);
    }

    /** Sends the client the reason, and ends the connection. Its consumers cannot be resumed. */
    @Override
    public void dismiss(Dismissal reason) {
        dismiss(reason, 0);
    }

    /** Like {@link #dismiss}, but the client may resume its consumers elsewhere, if its protocol can resume. */
    void dismissResumable(Dismissal reason) {
        dismiss(reason, graceMs());
    }

    private void dismiss(Dismissal reason, long graceMs) {
        if (state != State.ENDED) {
            sendDismissal(reason);
            endSession(graceMs, false);
            closeSoon();
        }
    }

    private long graceMs() {
        return link.traits().has(Trait.RESUMABLE) ? loop.settings().resumeGraceMs() : 0;
    }

    /**
     * Closes the link after a moment, in which the client's bytes are read and dropped. Closing with unread bytes would
     * reset the connection, and the client might never receive the reason.
     */
    private void closeSoon() {
        timers.after(LINGER_MS, link::close);
    }

    /**
     * Asks the client to leave. The client closes the connection, unless its protocol does so with the request.
     * Dismisses a client that has not logged in.
     */
    void askToLeave(Dismissal reason) {
        if (state == State.OPEN) {
            sendDismissal(reason);
        } else {
            dismiss(reason);
        }
    }

    /**
     * Advises the client to try another node. Does nothing before the login, which the handshake then refuses.
     *
     * @param evenIfItCloses whether to include protocols in which this advice ends the connection
     */
    void adviseOtherNode(Dismissal reason, boolean evenIfItCloses) {
        if (state == State.OPEN && (evenIfItCloses || !link.traits().has(Trait.CLOSES_WHEN_SENT_AWAY))) {
            sendDismissal(reason);
        }
    }

    /** Returns whether the client is logged in, and its link reports messages that are not stored yet. */
    boolean isStoring() {
        return state == State.OPEN && link.isStoring();
    }

    /**
     * Clears {@link SessionScope#dismissed}, since the node serves again. Sends the client nothing. Does nothing if the
     * advice has already closed the connection, as it does in some protocols.
     */
    void withdrawAdvice() {
        // A connection with that trait is closing already.
        if (!link.traits().has(Trait.CLOSES_WHEN_SENT_AWAY)) {
            setDismissed(false);
        }
    }

    private void sendDismissal(Dismissal reason) {
        setDismissed(true);
        link.sentAway(reason);
    }

    @Override
    public void sendingAway() {
        setDismissed(true);
    }

    private void setDismissed(boolean dismissed) {
        if (session != null) {
            session.setDismissed(dismissed);
        }
    }

    /**
     * Ends the session of a client that has not followed the advice to try another node.
     *
     * @param evenIfResumable whether to include clients whose protocol can resume
     */
    void dismissRemaining(Dismissal reason, boolean evenIfResumable) {
        if (state == State.OPEN && (evenIfResumable || !link.traits().has(Trait.RESUMABLE))) {
            dismissResumable(reason);
        }
    }

    /**
     * Aborts the connection of a client that is silent, does not read, or has logged in again with this connection's
     * resume token. The session ends as in {@link #loseSession}.
     */
    void abortAsLost() {
        link.aborting();
        loseSession();
        link.abort();
    }

    @Override
    public void permitSilence(int silenceMs) {
        liveness.setMaxSilence(silenceMs);
    }

    @Override
    public @Nullable Principal principal() {
        return acceptedLogin == null ? null : acceptedLogin.principal();
    }

    @Override
    public @Nullable TenantView tenant() {
        return acceptedLogin == null || state == State.ENDED
                ? null
                : loop.directory().tenant(acceptedLogin.principal().tenantId());
    }

    @Override
    public BatchLimit batchLimit() {
        return acceptedLogin == null ? new BatchLimit(1, 0) : acceptedLogin.batchLimit(tenant());
    }

    @Override
    public @Nullable BatchThrottle batchThrottle() {
        return session != null && state == State.OPEN ? session.batches() : null;
    }

    @Override
    public @Nullable PublishRules publishRules() {
        return session != null && state == State.OPEN && session.rules().applyToPublishes() ? session.rules() : null;
    }

    @Override
    public @Nullable Hold publishHold() {
        return session == null ? null : session.holds.ofPublishes();
    }

    @Override
    public StreamReader streams() {
        return session == null ? ReadSession.ended() : session.streams();
    }

    @Override
    public Optional<ConsumerControl> consumer(int handle) {
        return Optional.ofNullable(session == null ? null : session.consumer(handle));
    }

    /** Returns how long ago the node last delayed the client; 0 if it does so now, or if there is no session. */
    @Override
    public long msSinceHeldBack() {
        return session == null ? 0 : session.delayTracker.sampleMsSinceDelayed();
    }

    @Override
    public long sessionStateIn(String group) {
        return session == null ? 0 : session.sessionStateIn(group);
    }

    @Override
    public long operationsPauseMs() {
        return acceptedLogin == null ? 0 : acceptedLogin.flow().operations.waitMs();
    }

    @Override
    public int firstPrefetch(int wantedCount) {
        return Objects.requireNonNull(acceptedLogin).firstPrefetch(wantedCount);
    }

    @Override
    public HeapCharge heap() {
        return Objects.requireNonNull(acceptedLogin).heap().clients;
    }

    @Override
    public HeapCharge unackedHeap() {
        return Objects.requireNonNull(acceptedLogin).heap().unacked;
    }

    @Override
    public void countRejected(ErrorCode code, int count) {
        if (acceptedLogin != null) {
            acceptedLogin.flow().stats.rejected(code).add(count);
        }
    }

    /** Returns 0 before the login. */
    @Override
    public int maxMessageBytes() {
        if (acceptedLogin == null) {
            return 0;
        }
        return acceptedLogin.maxMessageBytes(
                loop.directory().tenant(acceptedLogin.principal().tenantId()));
    }

    @Override
    public Verdict renew(String secret) {
        return handshake.renew(Objects.requireNonNull(acceptedLogin), secret, renewed -> acceptedLogin = renewed);
    }

    @Override
    public long loginLeftMs() {
        AuthResult.External login =
                acceptedLogin == null ? null : acceptedLogin.granted().external();
        return login == null ? 0 : Math.max(1, login.leftMs());
    }

    boolean usesSecret(long secretId) {
        return acceptedLogin != null && acceptedLogin.granted().secretId() == secretId;
    }

    @Override
    public void writable() {
        liveness.clearStall();
        if (session != null && state == State.OPEN) {
            session.onWritable();
        }
    }

    @Override
    public void leaving() {
        leaving = true;
    }

    @Override
    public void closed() {
        if (linkClosed) {
            return;
        }
        linkClosed = true;
        loginInput.release();
        timers.cancel();
        if (acceptedLogin != null) {
            acceptedLogin.heap().close();
        }
        loseSession();
        link.peer().memory().close();
        loop.remove(this);
    }

    /**
     * Ends the session, with a grace period if the protocol can resume. Counts as a crash unless {@link #leaving} is
     * set.
     */
    private void loseSession() {
        if (state != State.ENDED) {
            endSession(graceMs(), !leaving);
        }
    }

    /** Ends the session without a grace period: in an orderly way, or for a reason that no message has caused. */
    private void endSession() {
        endSession(0, false);
    }

    /**
     * Ends the session and unregisters its login.
     *
     * @param graceMs how long the consumers may be resumed, or 0
     * @param crashed whether a message that the client was sent may have crashed it
     */
    private void endSession(long graceMs, boolean crashed) {
        state = State.ENDED;
        AcceptedLogin ending = acceptedLogin;
        if (session == null || ending == null) {
            return;
        }
        try {
            session.end(graceMs, crashed);
        } finally {
            session = null;
            handshake.close(ending, this, link);
        }
    }

    /** Enforces the time limits, and sends heartbeats. Called a few times within the shortest limit. */
    void check(long nowNs) {
        liveness.sampleSocket(nowNs);
        if (state == State.LOGGING_IN) {
            int limitMs = loop.settings().connectTimeoutMs() * link.traits().loginSteps();
            if (nowNs - openedNs > limitMs * 1_000_000L) {
                fail(Refusal.of(ErrorCode.BAD_FRAME, "no CONNECT within " + limitMs + " ms"));
            }
        } else if (session != null) {
            liveness.sendHeartbeatIfDue(nowNs);
            session.check(nowNs);
            checkLogin();
        }
        if (state == State.OPEN && liveness.isSilent(nowNs)) {
            abortUnresponsive("sent nothing for longer than its heartbeats permit");
        } else if (liveness.isStalled(nowNs, loop.settings().writeStallTimeoutMs())) {
            abortUnresponsive("has not read for " + loop.settings().writeStallTimeoutMs() + " ms");
        }
    }

    /**
     * Dismisses the client if {@link Handshake#recheck} finds a reason. If its protocol can resume, the client may do
     * so with a new credential or on another node.
     */
    private void checkLogin() {
        Dismissal reason = handshake.recheck(Objects.requireNonNull(acceptedLogin), link);
        if (reason != null) {
            dismissResumable(reason);
        }
    }

    private void abortUnresponsive(String reason) {
        loop.node()
                .meters()
                .closedUnresponsive(
                        acceptedLogin == null ? "" : acceptedLogin.principal().tenant(),
                        link.peer().remoteHost(),
                        reason);
        // Clear the stall so that it is reported only once, although the link may take a while to close.
        liveness.clearStall();
        abortAsLost();
    }

    void onTenantChanged() {
        if (session != null && state == State.OPEN) {
            session.onTenantChanged();
        }
    }

    void onMemoryShardLost(int memoryShard) {
        if (session != null && state == State.OPEN) {
            session.onMemoryShardLost(memoryShard);
        }
    }
}
