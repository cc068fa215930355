package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterClient;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Features;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Function;

/**
 * Runs tasks on schemas in the name of a tenant, which pays for them. Each task has a connection of the node, since a
 * client has only the permissions for its topics. The caller checks those. <em>Confined to:</em> one event loop.
 *
 * @param keyName for the audit log
 */
record InternalClient(PulsarLoop loop, long tenantId, String tenant, String keyName, String host) {
    /** Clients wait 30 s for a response. */
    private static final int WAIT_MS = 25_000;

    private static final LinkTraits TRAITS = LinkTraits.of(
                    PulsarProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY, Trait.INTERNAL)
            .withHeap(2_000, 0, 0);

    static InternalClient of(PulsarLoop loop, AdapterSession client) {
        Principal key = client.caller().key();
        return new InternalClient(loop, key.tenantId(), key.tenant(), key.keyName(), client.peer.remoteHost());
    }

    /** Runs a task that may do anything with one queue. Its connection ends with its outcome. */
    <T> Future<T> run(QueueAddress queue, Function<AdapterSession, Future<T>> task) {
        Run<T> run = new Run<>(this, queue);
        List<String> permissions = List.of("publish:" + queue, "consume:" + queue, "manage:" + queue);
        run.session.core.open(new Login(
                new Credential.Vouched(tenantId, tenant, keyName, permissions),
                "schemas",
                /* silenceMs= */ 0,
                Features.SUBSCRIPTION_OPTIONS,
                new byte[0]));
        if (run.session.isLoggedIn()) {
            Future.succeededFuture(run.session)
                    .compose(task)
                    .onComplete(run.outcome::tryComplete, run.outcome::tryFail);
        }
        run.failAfter(WAIT_MS);
        return run.outcome.future();
    }

    private static final class Run<T> implements AdapterClient {
        final Promise<T> outcome = Promise.promise();
        final AdapterSession session;
        private final PulsarLoop loop;
        private final QueueAddress queue;

        Run(InternalClient client, QueueAddress queue) {
            this.loop = client.loop;
            this.queue = queue;
            this.session = new AdapterSession(loop.services, loop.services.peer(client.host), TRAITS, this);
            outcome.future().onComplete(ended -> session.atEndOfTurn(this::close));
        }

        /** In short steps, since a timer keeps the session and its schema in memory. */
        void failAfter(int waitMs) {
            if (waitMs <= 0) {
                refused(ErrorCode.UNAVAILABLE, "queue " + queue + " is throttled or has no leader: try again");
            } else if (!outcome.future().isComplete()) {
                session.after(1_000, () -> failAfter(waitMs - 1_000));
            }
        }

        @Override
        public void refused(ErrorCode code, String reason) {
            outcome.tryFail(Refusal.of(code, reason));
        }

        @Override
        public void sentAway(ErrorCode code, String reason) {
            refused(ErrorCode.UNAVAILABLE, reason);
        }

        @Override
        public void close() {
            if (!session.hasEnded()) {
                if (session.isLoggedIn()) {
                    loop.control.forget(session);
                }
                session.end();
                session.core.leaving();
                session.atEndOfTurn(session.core::closed);
                refused(ErrorCode.UNAVAILABLE, "the node has ended its use of the schemas: try again");
            }
        }
    }
}
