package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.session.AdapterClient;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * One request to Pulsar's HTTP admin API. It is a connection of its tenant until it has its response.
 *
 * <p><em>Invariants:</em> the body is read only after the login. <em>Confined to:</em> one event loop.
 */
final class AdminCall implements AdapterClient, RequestReceiver {
    static final int MAX_BODY_BYTES = 16 << 10;

    private static final String PATH = "/admin/v2/";
    private static final String BEARER = "Bearer ";
    private static final LinkTraits TRAITS =
            LinkTraits.of(PulsarProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY).withHeap(2_400, 0, 0);

    private final PulsarLoop loop;
    private final HttpServerRequest request;
    private final AdapterSession session;
    private boolean responded;

    private AdminCall(PulsarLoop loop, HttpServerRequest request) {
        this.loop = loop;
        this.request = request;
        this.session = new AdapterSession(loop.services, loop.services.peer(request), TRAITS, this);
    }

    static boolean isFor(HttpServerRequest request) {
        return request.path() != null && request.path().startsWith(PATH);
    }

    /** Returns null if the request is refused by its head. */
    static @Nullable RequestReceiver accept(PulsarLoop loop, HttpServerRequest request) {
        loop.meters.framesIn().add(1);
        Credential credential;
        try {
            credential = credentialOf(request.getHeader("Authorization"));
        } catch (Declined refused) {
            AdminResponse.of(refused).send(request.response().putHeader("Connection", "close"));
            return null;
        }
        AdminCall call = new AdminCall(loop, request);
        request.pause();
        request.response().endHandler(ended -> call.abandoned()).closeHandler(closed -> call.abandoned());
        call.session.core.open(Login.of(credential, 0));
        return call;
    }

    private static Credential credentialOf(@Nullable String header) {
        if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return Tokens.read(header.substring(BEARER.length()).strip());
        }
        Credential basic = Credential.Key.ofBasic(header);
        if (basic == null) {
            throw new Declined(ServerError.AUTHENTICATION, "the request has no token: " + Tokens.REMEDY);
        }
        return basic;
    }

    @Override
    public void loggedIn() {
        request.resume();
    }

    @Override
    public void end(Buffer body) {
        loop.meters.bytesIn().add(body.length());
        if (!responded) {
            String path = request.path().substring(PATH.length());
            String text = body.toString(UTF_8);
            Future.succeededFuture()
                    .compose(begun -> new AdminRoutes(loop, session)
                            .serve(request.method().name(), path, request.query(), text))
                    .otherwise(AdminResponse::of)
                    .onSuccess(response -> {
                        if (response.succeeded()) {
                            AdminSettings.inQuery(request.query())
                                    .forEach(setting -> session.core.reportIgnored(setting, ""));
                        }
                        respond(response);
                    });
        }
    }

    private void respond(AdminResponse response) {
        if (!responded) {
            responded = true;
            loop.meters.framesOut().add(1);
            loop.meters.bytesOut().add(response.body().length());
            session.peer.chargeUnsent(response.body().length());
            if (!request.isEnded()) {
                request.resume();
            }
            response.send(request.response()).onComplete(written -> release());
        }
    }

    /** The client is gone, or the gateway has refused the body. */
    private void abandoned() {
        if (!responded) {
            responded = true;
            release();
        }
    }

    private void release() {
        if (session.isLoggedIn()) {
            loop.control.forget(session);
        }
        session.end();
        session.core.leaving();
        session.atEndOfTurn(session.core::closed);
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        respond(AdminResponse.of(Refusal.of(code, reason)));
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        refused(code, reason);
    }

    @Override
    public void close() {
        refused(ErrorCode.UNAVAILABLE, "the node ended the call, and its outcome is unknown: try again");
    }

    @Override
    public void abort() {
        loop.services.abort(request);
    }
}
