package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.LinkAttachments;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.BodyDecompressor;
import io.sluice.gateway.spi.session.QueueChangeScheduler;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gateway.spi.session.ScratchBytes;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Pulsar's clients on one event loop share. <em>Confined to:</em> the loop. */
final class PulsarLoop implements LoopProtocol {
    private static final Logger LOG = LoggerFactory.getLogger(PulsarLoop.class);

    final PulsarNode node;
    final LoopServices services;
    final LinkMeters meters;
    final QueueChangeScheduler<Verdict> control;
    final WatchScans scans;
    final BodyDecompressor bodies = new BodyDecompressor();
    final ScratchBytes<Declined> converted = new ScratchBytes<>(Producer::batchTooLarge);
    final LoopSchemas schemas;
    final LinkSchemas linkSchemas;

    private final RefusalEventLimiter texts;

    PulsarLoop(PulsarNode node, LoopServices services) {
        this.node = node;
        this.services = services;
        this.meters = services.meters(PulsarProtocol.NAME);
        this.control = QueueChangeScheduler.ofVerdicts(services.timers());
        this.scans = new WatchScans(services, node.directory());
        this.schemas = new LoopSchemas(node, services.timers());
        this.texts = new RefusalEventLimiter(services.timers());
        this.linkSchemas = new LinkSchemas(this);
    }

    @Override
    public void accept(Wire wire) {
        new PulsarLink(this, wire).start();
    }

    @Override
    public @Nullable RequestReceiver accept(HttpServerRequest request) {
        return AdminCall.accept(this, request);
    }

    @Override
    public List<LinkAttachments> linkAttachments() {
        return List.of(linkSchemas);
    }

    /** Leaves an event for a refusal that clients do not show their application. */
    void report(String tenant, String client, String what) {
        String text = "Pulsar client: " + RefusalEventLimiter.printable(what) + ".";
        services.reportRefusal(
                tenant, client, texts.admits(tenant, text) ? text : "Pulsar clients were refused for further reasons.");
    }

    Future<Void> after(long delayMs) {
        Promise<Void> due = Promise.promise();
        services.timers().after(delayMs, due::complete);
        return due.future();
    }

    /** Returns what a client is told of a failure. */
    static Declined explain(Throwable cause) {
        if (cause instanceof Declined declined) {
            return declined;
        } else if (cause instanceof Refusal refusal) {
            return new Declined(ServerError.of(refusal.code), refusal.reason);
        } else if (cause instanceof Malformed malformed) {
            return Declined.notAllowed(malformed.problem + ": check the client's library");
        }
        LOG.error("a command of a Pulsar client has failed", cause);
        return new Declined(ServerError.SERVICE_NOT_READY, "the node has failed to serve the command: see its log");
    }
}
