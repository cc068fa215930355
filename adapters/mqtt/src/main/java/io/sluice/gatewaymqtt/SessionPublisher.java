package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Frame;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client. A group has room for fewer producers than a node has for clients. So the many clients of
 * one key share theirs, and any other client has its own only while it publishes.
 */
final class SessionPublisher implements HeldPublishers.Answers {
    private static final int IDLE_MS = 5_000;

    private final SessionContext context;
    /** Its key, or the rule of its JWT or certificate. */
    private final String fleet;

    private final List<Runnable> idleTasks = new ArrayList<>(0);
    private final Set<String> ownGroups = new HashSet<>(2);
    private @Nullable HeldPublishers producers;
    private @Nullable BatchSender own;
    private @Nullable BatchSender shared;
    private int openCount;
    private boolean used;
    private boolean watching;

    /** The id of each publish. */
    interface Listener {
        /** @param code null if it is stored */
        void outcome(@Nullable ErrorCode code, String message);
    }

    SessionPublisher(SessionContext context) {
        this.context = context;
        Principal who = Objects.requireNonNull(context.link().connection.principal());
        this.fleet = who.tenantId() + "/" + who.keyName();
        context.link().loop.countClients(fleet, 1);
    }

    void publish(String group, HeldPublish publish) {
        BatchSender sender = sender(group, publish.transaction() != null);
        openCount++;
        used = true;
        watch();
        sender.publish(group, publish);
    }

    /**
     * A transaction concerns this connection. Other publishes keep their sender, and so their order, until it is idle.
     */
    private BatchSender sender(String group, boolean transaction) {
        MqttLink link = context.link();
        Credential.Key key = context.request().credential();
        if (!watching && !transaction && link.loop.isFleet(fleet)) {
            shared = context.services().sharedSender(key, link, this);
        }
        if (shared != null && !transaction) {
            return shared;
        }
        if (own == null) {
            producers = context.services()
                    .publishers(
                            link.connection, link.peer(), this, HeldPublishers.Bounds.ofBytes(BatchSender.HELD_BYTES));
            own = producers.sender(link.peer(), this);
        }
        ownGroups.add(group);
        return own;
    }

    private void watch() {
        if (!watching) {
            watching = true;
            context.services().timers().after(IDLE_MS, this::restIfIdle);
        }
    }

    private void restIfIdle() {
        watching = false;
        if (context.link().isEnding()) {
            return;
        }
        if (used || openCount > 0) {
            used = false;
            watch();
            return;
        }
        for (String group : ownGroups) {
            Objects.requireNonNull(producers).close(new HeldPublishers.Producer(group, ""), true);
        }
        ownGroups.clear();
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }

    boolean accept(Frame frame) {
        return producers != null && producers.accept(frame);
    }

    @Override
    public void confirmed(HeldPublish publish) {
        resolve(publish, null, "");
    }

    @Override
    public void rejected(HeldPublish publish, ErrorCode code, String message, int retryAfterMs) {
        resolve(publish, code, message);
    }

    @Override
    public void full(boolean on) {
        context.link().input.pause(on);
    }

    private void resolve(HeldPublish publish, @Nullable ErrorCode code, String message) {
        if (!context.link().isEnding()) {
            ((Listener) Objects.requireNonNull(publish.id())).outcome(code, message);
        }
        if (--openCount == 0 && !idleTasks.isEmpty()) {
            context.services().turn().atEnd(this::runIdleTasks);
        }
    }

    private void runIdleTasks() {
        while (!idleTasks.isEmpty()) {
            idleTasks.remove(0).run();
        }
    }

    /** Runs the task once all publishes so far have an outcome. */
    void whenIdle(Runnable task) {
        if (openCount == 0) {
            task.run();
        } else {
            idleTasks.add(task);
        }
    }

    /** Waits at most so long for the last outcomes. */
    void close(long mostMs, Runnable then) {
        context.link().loop.countClients(fleet, -1);
        whenIdle(() -> {
            if (shared != null) {
                shared.close();
            }
            if (own != null) {
                own.close();
            }
            then.run();
        });
        giveUpAfter(mostMs);
    }

    /** In short steps, since a timer keeps the connection in memory. */
    private void giveUpAfter(long ms) {
        if (ms <= 0) {
            runIdleTasks();
        } else if (!idleTasks.isEmpty()) {
            context.services().timers().after(IDLE_MS, () -> giveUpAfter(ms - IDLE_MS));
        }
    }
}
