package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.PresenceLost;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One client of an adapter from its login to its end. Gives each frame of the gateway to the part that it is for. */
public final class AdapterSession {
    private static final int LINGER_MS = 300;
    private static final int FINISH_MS = 3_000;

    public final ClientConnection core;
    public final GatewayRequests requests;
    public final AdapterPublisher publisher;

    final LoopServices services;
    final AdapterClient client;
    final Int2ObjectOpenHashMap<AdapterConsumer> consumers = new Int2ObjectOpenHashMap<>(2);
    /** Of all open transactions. */
    long uncommittedBytes;

    private @Nullable AdapterAppender appender;
    private int maxPublishBytes;
    private boolean ended;
    private boolean sentAway;

    public AdapterSession(LoopServices services, AdapterClient client) {
        this.services = services;
        this.client = client;
        this.core = services.connect(client);
        this.requests = new GatewayRequests(core, services.timers());
        this.publisher = new AdapterPublisher(this);
    }

    /** @param clusterVersion the format that all nodes know; presences and transactions need it */
    public void logIn(Login login, int clusterVersion) {
        if (!FormatFeature.BROKER_PROTOCOLS.isIn(clusterVersion)) {
            client.refused(ErrorCode.UNAVAILABLE, "not all nodes know this protocol yet: finish their upgrade");
            linger(client::close);
        } else {
            core.open(login);
        }
    }

    public boolean isLoggedIn() {
        return maxPublishBytes > 0;
    }

    /** What one publish or transaction may take, whatever the tenant's limits are. */
    public int maxPublishBytes() {
        return maxPublishBytes;
    }

    /** Only after the login. */
    public QueueAdmin.Caller caller() {
        return new QueueAdmin.Caller(
                Objects.requireNonNull(core.principal()), client.peer().remoteHost());
    }

    /** Call {@link AdapterConsumer#listen} as soon as the future completes: deliveries follow at once. */
    public Future<AdapterConsumer> subscribe(
            String queue, SubscriptionSpec spec, int prefetchCount, int prefetchBytes) {
        return requests.ask(Subscribed.class, id -> new Subscribe(id, prefetchCount, prefetchBytes, queue, spec))
                .map(granted -> {
                    AdapterConsumer consumer = new AdapterConsumer(this, granted);
                    consumers.put(granted.handle(), consumer);
                    return consumer;
                });
    }

    /** For a client that sends whole batches to streams. Call it once. */
    public AdapterAppender appender(AdapterAppender.Listener listener) {
        appender = new AdapterAppender(core, listener);
        return appender;
    }

    public int consumerCount() {
        return consumers.size();
    }

    void accept(Frame frame) {
        if (appender != null && appender.accept(frame) || publisher.accept(frame) || ended) {
            return;
        }
        if (frame instanceof Deliver run) {
            toConsumer(run.handle(), frame);
        } else if (frame instanceof Settled settled) {
            toConsumer(settled.handle(), frame);
        } else if (frame instanceof ConsumerClosed closed) {
            toConsumer(closed.handle(), frame);
        } else if (frame instanceof Connected connected) {
            maxPublishBytes = connected.maxMessageBytes();
            client.loggedIn();
        } else if (frame instanceof Failure failure && failure.requestId() == 0) {
            sentAway |= failure.code() != ErrorCode.BAD_FRAME;
            client.refused(failure.code(), failure.message());
        } else if (frame instanceof GoAway away) {
            sentAway = true;
            client.sentAway(away.code(), away.message());
        } else if (frame instanceof PresenceLost lost) {
            client.presenceLost(lost.code(), lost.message());
        } else if (frame instanceof Replied reply) {
            client.replied(reply);
        } else if (frame instanceof Heartbeat) {
            client.heartbeatDue();
        } else {
            requests.answered(frame);
        }
    }

    private void toConsumer(int handle, Frame frame) {
        AdapterConsumer consumer = consumers.get(handle);
        if (consumer != null) {
            consumer.accept(frame);
        }
    }

    public void after(long delayMs, Runnable task) {
        services.timers().after(delayMs, task);
    }

    public void atEndOfTurn(Runnable task) {
        services.turn().atEnd(task);
    }

    /** Closing while the client still writes would reset the connection before it has read why. */
    public void linger(Runnable close) {
        after(LINGER_MS, close);
    }

    /** Gives publishes a limited time to get their outcomes, and these to be written. The last step may run twice. */
    public void finish(Future<?> answered, Runnable last) {
        if (!answered.isComplete()) {
            atLatest(last);
        }
        answered.onComplete(done -> atEndOfTurn(last));
    }

    /** Runs the step when that time is over. */
    public void atLatest(Runnable last) {
        after(FINISH_MS, last);
    }

    /** The adapter hears nothing more. Publishes that are under way go on. */
    public void end() {
        ended = true;
        requests.end();
        List.copyOf(consumers.values()).forEach(AdapterConsumer::flushAcks);
    }

    /** Whether the node ends the connection, for a reason that no message has caused. */
    public boolean isSentAway() {
        return sentAway;
    }

    public boolean hasEnded() {
        return ended;
    }
}
