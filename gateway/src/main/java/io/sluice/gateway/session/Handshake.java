package io.sluice.gateway.session;

import io.sluice.config.HeapUse;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.session.node.ResumeTokens;
import io.sluice.gateway.session.node.ResumeTokens.Ticket;
import io.sluice.gateway.session.scope.AcceptedLogin;
import io.sluice.gateway.session.scope.ConsumerIds;
import io.sluice.gateway.session.scope.SessionHeap;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ClientLink.Welcome;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.Features;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.Verdict;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides for a {@link Connection} whether its client may log in. That depends on the credential, on the tenant's heap
 * and quota of connections, and on whether the node serves and has capacity. Also renews, rechecks and unregisters the
 * login. To <em>renew</em> a login is to replace its secret without a new connection.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class Handshake {
    /** The bytes that a frame needs in addition to its one message. */
    private static final int FRAME_OVERHEAD_BYTES = 1024;

    private static final int MIN_HEARTBEAT_MS = 1000;

    private final LoopContext loop;

    Handshake(LoopContext loop) {
        this.loop = loop;
    }

    /**
     * Returns the silence after which a client counts as lost: two and a half heartbeat intervals.
     *
     * @param wantedMs the client's interval, or 0 for the node's. It is raised to one second, and then limited to the
     *     node's interval
     */
    int silenceMs(int wantedMs) {
        int maxMs = loop.settings().heartbeatMs();
        int heartbeatMs = wantedMs == 0 ? maxMs : Math.min(maxMs, Math.max(wantedMs, MIN_HEARTBEAT_MS));
        return (int) Math.min(Integer.MAX_VALUE, heartbeatMs * 5L / 2);
    }

    /**
     * Authenticates and admits a client, registers its login, and charges its heap. {@link #close} unregisters the
     * login; the connection releases the heap when its link has closed.
     *
     * @throws Refusal if the client is not admitted
     */
    AcceptedLogin open(Login login, Connection connection, ClientLink link) {
        Dismissal redirect = loop.redirect().reason();
        if (redirect != null) {
            throw Refusal.of(redirect.code(), redirect.message());
        }
        AuthResult auth = loop.directory().authenticate(login.credential().orCertificate(link.peer()::certificates));
        if (auth instanceof AuthResult.Refused refused) {
            throw Refusal.of(refused.code(), refused.message());
        }
        AuthResult.Granted granted = (AuthResult.Granted) auth;
        Principal principal = granted.principal();
        if (admit(principal.tenantId(), link, granted.heapBytes()) instanceof Verdict.Refused refused) {
            if (refused.code() == ErrorCode.QUOTA_EXCEEDED) {
                loop.node().meters().loginOverLimit(principal.tenant());
            }
            throw Refusal.of(refused);
        }
        if (!link.peer().login(principal.tenantId(), loop.weight(principal.tenantId()))) {
            loop.node().admission().gate(principal.tenantId()).disconnected();
            loop.node().meters().refusedConnections.add(1);
            loop.node().meters().loginOverLimit(principal.tenant());
            throw Refusal.of(
                    ErrorCode.QUOTA_EXCEEDED,
                    "this tenant has used its share of the node's connections, which is as many as remain"
                            + " free for other tenants"
                            + " (gateway.maxConnections is " + loop.settings().maxConnections()
                            + "): close unused connections, or try another node");
        }
        TenantFlow flow = loop.tenants.join(principal, connection);
        byte[] resumeToken = link.traits().has(Trait.RESUMABLE) ? login.resumeToken() : new byte[0];
        List<Long> earlier = ResumeTokens.origins(resumeToken);
        // Nodes of earlier formats reject a token with several origins.
        List<Long> trail = FormatFeature.RESUME_TRAILS.isIn(loop.directory().version()) ? earlier : List.of();
        Ticket ticket = loop.node()
                .tokens()
                .issue(loop.shards().origin(), trail, principal, () -> loop.execute(connection::abortAsLost));
        AcceptedLogin accepted = new AcceptedLogin(
                granted,
                new ConsumerIds(granted.keySeed()),
                flow,
                new SessionHeap(loop.node().admission().heap(), principal.tenantId(), link),
                ticket,
                loop.node().tokens().find(resumeToken, principal),
                earlier,
                welcome(login, ticket));
        accepted.heap().clients.add(granted.heapBytes());
        return accepted;
    }

    /**
     * Counts a login that was refused as unauthenticated, and returns how long to delay the refusal. The first few such
     * logins from one network get 0; then the delay grows, up to a limit. For any other refusal, counts nothing and
     * returns 0.
     */
    long recordRefusalAndGetDelayMs(Refusal refusal, ClientLink link) {
        if (refusal.code != ErrorCode.UNAUTHENTICATED) {
            return 0;
        }
        loop.node().meters().loginFailed();
        return loop.node()
                .failedLogins()
                .countAndGetDelayMs(link.peer().remoteHost(), loop.timers().nowNs());
    }

    /**
     * Returns why a login is no longer valid, or null. Its token or certificate may have ended, or this node's view of
     * the tenants may be outdated. An expired login stays valid while the link awaits its renewal.
     */
    @Nullable
    Dismissal recheck(AcceptedLogin accepted, ClientLink link) {
        AuthResult.External login = accepted.granted().external();
        String ended = login == null ? null : login.ended();
        if (login != null && ended != null && !(login.leftMs() <= 0 && link.awaitsRenewal())) {
            return new Dismissal(ErrorCode.UNAUTHENTICATED, ended, List.of());
        }
        return loop.directory().isMissingChanges()
                ? new Dismissal(ErrorCode.UNAVAILABLE, Directory.MISSING_CHANGES, List.of())
                : null;
    }

    /** Unregisters a login whose session has ended. */
    void close(AcceptedLogin ending, Connection connection, ClientLink link) {
        loop.node().clients().remove(ending.welcome().session());
        loop.node().tokens().unregister(ending.ticket());
        if (!link.traits().has(Trait.INTERNAL)) {
            ending.flow().gate.disconnected();
        }
        loop.tenants.leave(ending.principal().tenantId(), connection);
    }

    /**
     * Replaces the secret of a login. Producers and consumers were checked only when they were opened, so the new
     * secret must grant exactly the same permissions. Costs one operation, even if the secret is refused.
     *
     * @param whenRenewed receives the new login; not called after a refusal
     */
    Verdict renew(AcceptedLogin current, String secret, Consumer<AcceptedLogin> whenRenewed) {
        if (current.flow().gate.takeOperations(1) instanceof Verdict.Refused wait) {
            return wait;
        }
        AuthResult auth = loop.directory()
                .authenticate(new Credential.Key(current.principal().tenant(), secret));
        if (auth instanceof AuthResult.Refused refused) {
            loop.node().meters().loginFailed();
            return new Verdict.Refused(refused.code(), "", refused.message(), 0);
        }
        AuthResult.Granted granted = (AuthResult.Granted) auth;
        if (!identity(granted).equals(identity(current.granted()))) {
            return new Verdict.Refused(
                    ErrorCode.FORBIDDEN,
                    "",
                    "the new credential has another API key, subject or permissions than this connection:"
                            + " open a new connection with it",
                    0);
        }
        long moreBytes = granted.heapBytes() - current.granted().heapBytes();
        String heapRefusal = moreBytes > 0 ? current.heap().clients.refusal(moreBytes) : null;
        if (heapRefusal != null) {
            return new Verdict.Refused(ErrorCode.QUOTA_EXCEEDED, "", heapRefusal, 0);
        }
        current.heap().clients.add(moreBytes);
        whenRenewed.accept(current.with(granted));
        return Verdict.ADMITTED;
    }

    private static List<Object> identity(AuthResult.Granted login) {
        AuthResult.External external = login.external();
        return List.of(
                login.keySeed(), login.principal().label(), external == null ? List.of() : external.permissions());
    }

    /**
     * Checks the tenant's heap and quota, and counts an admitted connection against that quota. An internal connection
     * is not counted, and one that only settles needs no heap.
     */
    private Verdict admit(long tenantId, ClientLink link, long loginBytes) {
        if (link.traits().has(Trait.INTERNAL)) {
            return loop.node().admission().gate(tenantId).enter();
        }
        String heapRefusal = link.traits().has(Trait.ONLY_SETTLES)
                ? null
                : loop.node()
                        .admission()
                        .heap()
                        .refusal(tenantId, HeapUse.CLIENTS, SessionHeap.connectionBytes(link) + loginBytes);
        return heapRefusal == null
                ? loop.node().admission().gate(tenantId).connect()
                : new Verdict.Refused(
                        ErrorCode.QUOTA_EXCEEDED,
                        "",
                        heapRefusal + loop.node().admission().heap().deletionAdvice(tenantId),
                        0);
    }

    private Welcome welcome(Login login, Ticket ticket) {
        int maxFrameBytes = loop.settings().maxFrameBytes();
        return new Welcome(
                login.features() & Features.inVersion(loop.directory().version()),
                loop.node().node(),
                loop.node().clients().newId(loop.node().tokens().randomBytes(4)),
                ticket.token(),
                maxFrameBytes,
                maxFrameBytes - FRAME_OVERHEAD_BYTES,
                heartbeatMs(login.silenceMs()),
                loop.node().endpoints().all());
    }

    private static int heartbeatMs(int silenceMs) {
        return (int) ((silenceMs * 2L + 4) / 5);
    }
}
