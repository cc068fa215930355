package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.tenantmanager.api.Principal;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client. A group has room for fewer producers than a node has for clients. So the many clients of
 * one key share theirs, and any other client has its own only while it publishes.
 */
final class SessionPublisher {
    private static final int IDLE_MS = 5_000;

    private final SessionContext context;
    /** Its key, or the rule of its JWT or certificate. */
    private final String fleet;

    private final AdapterPublisher publisher;
    private final Set<String> ownGroups = new HashSet<>(2);
    private @Nullable BatchSender shared;
    private boolean used;
    private boolean watching;

    SessionPublisher(SessionContext context) {
        this.context = context;
        this.publisher = context.gateway().publisher;
        Principal who = Objects.requireNonNull(context.link().core.principal());
        this.fleet = who.tenantId() + "/" + who.keyName();
        context.link().loop.countClients(fleet, 1);
    }

    /**
     * A transaction concerns this connection. Other publishes keep their sender, and so their order, until it is idle.
     */
    void publish(String group, BufferedPublish publish) {
        MqttLink link = context.link();
        boolean transaction = publish.transaction() != null;
        if (!watching && !transaction && link.loop.isFleet(fleet)) {
            shared = link.loop.services.sharedSender(
                    context.request().credential(), link.wire, link.gateway.traits, publisher);
        }
        used = true;
        watch();
        if (shared != null && !transaction) {
            publisher.publish(shared, group, publish);
        } else if (shared != null && publish.bytes() > 0) {
            // The client's own producer must not overtake the shared one.
            link.input.pause(true);
            publisher.idle().onSuccess(idle -> {
                stopSharing();
                publishOwn(group, publish);
                link.input.pause(false);
            });
        } else {
            publishOwn(group, publish);
        }
    }

    private void publishOwn(String group, BufferedPublish publish) {
        ownGroups.add(group);
        publisher.publish(group, publish);
    }

    private void watch() {
        if (!watching) {
            watching = true;
            context.gateway().after(IDLE_MS, this::restIfIdle);
        }
    }

    private void restIfIdle() {
        watching = false;
        if (context.link().isEnding()) {
            return;
        }
        if (used || publisher.openBytes() > 0) {
            used = false;
            watch();
            return;
        }
        ownGroups.forEach(publisher::closeProducer);
        ownGroups.clear();
        stopSharing();
    }

    private void stopSharing() {
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }

    /** Waits at most so long for the last outcomes, not counting a hold. */
    void close(long maxMs, Runnable then) {
        context.link().loop.countClients(fleet, -1);
        Promise<Void> drained = Promise.promise();
        publisher.idle().onSuccess(drained::tryComplete);
        drained.future().onSuccess(done -> {
            if (shared != null) {
                shared.close();
            }
            publisher.close();
            then.run();
        });
        giveUpAfter(maxMs, drained);
    }

    /** In short steps, since a timer keeps the connection in memory. */
    private void giveUpAfter(long ms, Promise<Void> drained) {
        if (ms <= 0) {
            drained.tryComplete();
        } else if (!drained.future().isComplete()) {
            context.gateway().after(IDLE_MS, () -> giveUpAfter(publisher.isDrainHeld() ? ms : ms - IDLE_MS, drained));
        }
    }
}
