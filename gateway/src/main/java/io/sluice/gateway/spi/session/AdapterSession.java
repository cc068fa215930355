package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An adapter's access to the gateway for one client, from its login to its end. An <em>adapter</em> implements another
 * broker's protocol, such as AMQP or Kafka. The session provides the client's requests, publisher and consumers, and
 * routes each event of the gateway to one of them or to the {@link AdapterClient}.
 */
public final class AdapterSession {
    private static final int LINGER_MS = 300;
    private static final int FINISH_MS = 3_000;

    public final Peer peer;
    public final LinkTraits traits;
    public final ClientConnection core;
    public final GatewayRequests requests;
    public final AdapterPublisher publisher;

    final LoopServices services;
    final AdapterClient client;
    final Int2ObjectOpenHashMap<AdapterConsumer> consumers = new Int2ObjectOpenHashMap<>(2);
    /** The size of the messages in all open transactions. */
    long uncommittedBytes;

    private int maxPublishBytes;
    private boolean ended;
    private boolean sentAway;

    public AdapterSession(LoopServices services, Peer peer, LinkTraits traits, AdapterClient client) {
        this.peer = peer;
        this.traits = traits;
        this.services = services;
        this.client = client;
        this.core = services.connect(new Link());
        this.requests = new GatewayRequests(core, services.timers());
        this.publisher = new AdapterPublisher(this);
    }

    /**
     * Logs the client in.
     *
     * @param clusterVersion the cluster's format version. The login is refused if that is too old for session states
     *     and transactions
     */
    public void logIn(Login login, int clusterVersion) {
        if (!FormatFeature.BROKER_PROTOCOLS.isIn(clusterVersion)) {
            client.refused(ErrorCode.UNAVAILABLE, "not all nodes allow this protocol yet: " + FormatVersion.REMEDY);
            linger(client::close);
        } else {
            core.open(login);
        }
    }

    public boolean isLoggedIn() {
        return maxPublishBytes > 0;
    }

    /** Returns the maximum size of one publish or transaction, whatever the tenant's limits are. */
    public int maxPublishBytes() {
        return maxPublishBytes;
    }

    /** Returns the client's identity for calls of {@link QueueAdmin}. Call it only after the login. */
    public QueueAdmin.Caller caller() {
        return new QueueAdmin.Caller(Objects.requireNonNull(core.principal()), peer.remoteHost());
    }

    /**
     * Opens a consumer. Call {@link AdapterConsumer#listen} as soon as the future completes, because deliveries follow
     * at once.
     */
    public Future<AdapterConsumer> subscribe(
            String queue, SubscriptionSpec spec, int prefetchCount, int prefetchBytes) {
        return subscribe(session -> session.subscribe(queue, spec, prefetchCount, prefetchBytes));
    }

    /** Opens a consumer whose subscription depends on the queue's options, which may change between attempts. */
    public Future<AdapterConsumer> subscribe(Function<Operations, Future<Operations.SubscribeResult>> attempt) {
        return requests.ask(attempt).map(granted -> {
            AdapterConsumer consumer = new AdapterConsumer(this, granted);
            consumers.put(granted.handle(), consumer);
            return consumer;
        });
    }

    /** Creates the appender for a client that sends whole batches to streams. Call it once. */
    public AdapterAppender appender(AdapterAppender.Listener listener) {
        return new AdapterAppender(core, listener);
    }

    /** Returns the consumers that have not ended. */
    public List<AdapterConsumer> consumers() {
        return List.copyOf(consumers.values());
    }

    public int consumerCount() {
        return consumers.size();
    }

    /** Returns the event loop's monotonic time. */
    public long nowMs() {
        return services.timers().nowMs();
    }

    public void after(long delayMs, Runnable task) {
        services.timers().after(delayMs, task);
    }

    public void atEndOfTurn(Runnable task) {
        services.turn().atEnd(task);
    }

    /**
     * Runs {@code close} after a short delay. Closing while the client still writes would reset the connection before
     * the client has read the error.
     */
    public void linger(Runnable close) {
        after(LINGER_MS, close);
    }

    /**
     * Runs the last step of a disconnect after {@code answered} has completed, at the end of that iteration of the
     * event loop. So pending publishes get their outcomes, and these are written to the client. If {@code answered} is
     * not complete yet, the step also runs after {@link #FINISH_MS}, so it may run twice.
     */
    public void finish(Future<?> answered, Runnable last) {
        if (!answered.isComplete()) {
            atLatest(last);
        }
        answered.onComplete(done -> atEndOfTurn(last));
    }

    /** Runs the last step of a disconnect after the timeout of {@link #finish}. */
    public void atLatest(Runnable last) {
        after(FINISH_MS, last);
    }

    /** Ends the session, so that the adapter receives no more events. Publishes in flight continue. */
    public void end() {
        if (!ended && !sentAway) {
            reportIfHeld("a client left");
        }
        ended = true;
        requests.end();
        consumers().forEach(AdapterConsumer::flushAcks);
    }

    /**
     * Adds an entry to the tenant's event log if a rate limit or memory shortage delays the client's publishes.
     *
     * @param what a clause that says what the client did
     */
    public void reportIfHeld(String what) {
        Hold hold = publisher.hold();
        if (hold != null) {
            hold.report(services, core, traits, what);
        }
    }

    /** Returns whether the node is ending the connection, for a reason that no message has caused. */
    public boolean isSentAway() {
        return sentAway;
    }

    public boolean hasEnded() {
        return ended;
    }

    private final class Link implements ClientLink {
        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public LinkTraits traits() {
            return traits;
        }

        private void unlessEnded(Runnable callback) {
            if (!ended) {
                callback.run();
            }
        }

        private void toConsumer(int handle, Consumer<AdapterConsumer> callback) {
            AdapterConsumer consumer = consumers.get(handle);
            if (consumer != null && !ended) {
                callback.accept(consumer);
            }
        }

        @Override
        public void delivered(Run run) {
            toConsumer(run.handle(), consumer -> consumer.delivered.accept(run));
        }

        @Override
        public void settled(int handle, long count) {
            toConsumer(handle, consumer -> consumer.appliedUpTo(count));
        }

        @Override
        public void ackedElsewhere(int handle, long firstTag, long firstOffset, int count) {
            toConsumer(handle, consumer -> consumer.ackedElsewhere.accept(firstTag, firstOffset, count));
        }

        @Override
        public void activeChanged(int handle, boolean active) {
            toConsumer(handle, consumer -> consumer.activeChanged(active));
        }

        @Override
        public void consumerClosed(int handle, Refusal why) {
            toConsumer(handle, consumer -> consumer.closed(why));
        }

        @Override
        public void loggedIn(Welcome welcome) {
            maxPublishBytes = ended ? 0 : welcome.maxMessageBytes();
            unlessEnded(client::loggedIn);
        }

        @Override
        public void refused(Refusal refusal) {
            sentAway |= !ended && refusal.code != ErrorCode.BAD_FRAME;
            unlessEnded(() -> client.refused(refusal.code, refusal.reason));
        }

        @Override
        public void sentAway(Dismissal dismissal) {
            sentAway |= !ended;
            unlessEnded(() -> client.sentAway(dismissal.code(), dismissal.message()));
        }

        @Override
        public void sessionStateLost(String group, Refusal why) {
            unlessEnded(() -> client.sessionStateLost(why.code, why.reason));
        }

        @Override
        public void replied(long number, ByteBuffer message) {
            unlessEnded(() -> client.replied(number, message));
        }

        @Override
        public void heartbeatDue() {
            unlessEnded(client::heartbeatDue);
        }

        @Override
        public void throttled(Throttling by) {
            publisher.throttled(by);
        }

        @Override
        public boolean awaitsRenewal() {
            return !ended && client.awaitsRenewal();
        }

        @Override
        public boolean isStoring() {
            return !ended && client.isStoring();
        }

        @Override
        public void close() {
            client.close();
        }

        @Override
        public void aborting() {
            client.aborting();
        }

        @Override
        public void abort() {
            client.abort();
        }
    }
}
