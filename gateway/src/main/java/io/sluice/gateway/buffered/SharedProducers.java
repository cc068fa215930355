package io.sluice.gateway.buffered;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.Principal;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets all clients of one credential on an event loop publish through one internal connection, because a queue group
 * allows fewer producers than a node allows clients. That connection ends soon after its last client.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class SharedProducers {
    private static final int IDLE_CHECK_MS = 1_000;

    private final LoopServices services;
    private final Map<Credential, SharedLink> links = new HashMap<>();

    public SharedProducers(LoopServices services) {
        this.services = services;
    }

    /**
     * Returns the credential by which a client shares producers. Each client has its own JWT or certificate, so such
     * clients share by the rule that admitted them.
     */
    public static Credential common(Credential own, Peer peer, Directory directory) {
        Credential shown = own.orCertificate(peer::certificates);
        boolean plainKey = shown instanceof Credential.Key key && !key.isToken();
        if (!plainKey
                && directory.authenticate(shown) instanceof AuthResult.Granted granted
                && granted.external() != null) {
            Principal who = granted.principal();
            return new Credential.Vouched(
                    who.tenantId(),
                    who.tenant(),
                    who.keyName(),
                    granted.external().permissions());
        }
        return shown;
    }

    /** See {@link LoopServices#sharedSender}. */
    public BatchSender sender(
            Credential credential, Peer peer, LinkTraits traits, BufferedPublishers.Callbacks responses) {
        return new Member(credential, peer, traits, responses);
    }

    private SharedLink join(Credential credential, Peer peer, LinkTraits traits) {
        SharedLink link = links.get(credential);
        if (link == null) {
            link = new SharedLink(credential, peer, traits);
            links.put(credential, link);
            link.connection.open(
                    new Login(credential, "shared producers", /* silenceMs= */ 0, /* features= */ 0, new byte[0]));
            services.timers().after(IDLE_CHECK_MS, link::closeIfIdle);
        }
        link.memberCount++;
        return link;
    }

    /** The sender of one client. It moves to a new shared connection when the current one has ended. */
    private final class Member implements BatchSender {
        private final Peer peer;
        private final LinkTraits traits;
        private final BufferedPublishers.Callbacks responses;
        private SharedLink link;
        private BatchSender share;
        private boolean closed;

        Member(Credential credential, Peer peer, LinkTraits traits, BufferedPublishers.Callbacks responses) {
            this.peer = peer;
            this.traits = traits;
            this.responses = responses;
            this.link = join(credential, peer, traits);
            this.share = link.producers.sender(peer, responses);
        }

        @Override
        public void publish(String group, BufferedPublish publish) {
            if (closed) {
                return;
            }
            if (link.end != null) {
                link = join(link.credential, peer, traits);
                share = link.producers.sender(peer, responses);
            }
            Refusal end = link.end;
            if (end == null) {
                share.publish(group, publish);
            } else {
                responses.rejected(publish, end);
            }
        }

        @Override
        public @Nullable Hold publishHold() {
            return share.publishHold();
        }

        @Override
        public boolean isFull() {
            return share.isFull();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                link.memberCount--;
                share.close();
            }
        }
    }

    private final class SharedLink implements ClientLink, BufferedPublishers.Callbacks {
        private final Credential credential;
        private final LinkTraits traits;
        private final Peer peer;
        private final ClientConnection connection;
        private final BufferedProducers producers;
        private int memberCount;
        private @Nullable Refusal end;

        SharedLink(Credential credential, Peer first, LinkTraits its) {
            this.credential = credential;
            this.traits = its.has(Trait.CHECKS_TOPICS)
                    ? LinkTraits.of(its.protocol(), Trait.INTERNAL, Trait.CHECKS_TOPICS)
                    : LinkTraits.of(its.protocol(), Trait.INTERNAL);
            this.peer = services.peer(first.remoteHost());
            this.connection = services.connect(this);
            this.producers = new BufferedProducers(
                    connection,
                    peer.inflow(),
                    services.turn(),
                    services.timers(),
                    this,
                    BufferedPublishers.Bounds.ofBytes(0));
        }

        private void closeIfIdle() {
            if (end != null || memberCount == 0 && producers.isIdle()) {
                close();
            } else {
                services.timers().after(IDLE_CHECK_MS, this::closeIfIdle);
            }
        }

        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public LinkTraits traits() {
            return traits;
        }

        @Override
        public void refused(Refusal reason) {
            if (end == null) {
                end = reason;
                links.remove(credential, this);
                producers.connectionEnded(reason);
            }
        }

        @Override
        public void close() {
            refused(Refusal.of(ErrorCode.UNAVAILABLE, "the node closed the connection of the shared producers"));
            connection.closed();
        }

        @Override
        public void abort() {
            close();
        }

        @Override
        public void confirmed(BufferedPublish publish) {
            throw new IllegalStateException("only members publish here");
        }

        @Override
        public void rejected(BufferedPublish publish, Refusal refusal) {
            throw new IllegalStateException("only members publish here");
        }
    }
}
