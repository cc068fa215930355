package io.sluice.gateway.spi;

import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.http.HttpServerRequest;

/**
 * The services that the gateway provides to the protocols on one event loop: connections, publishers, frame input and
 * output, timers and metrics. A protocol receives them in {@link GatewayProtocol#open}. A <em>turn</em> is one
 * iteration of the event loop. <em>Confined to:</em> one event loop.
 */
public interface LoopServices {
    /**
     * Creates the gateway's side of a new connection. The link is not called before the end of the current turn. If the
     * node accepts no clients at the moment, the gateway refuses this one and closes the link.
     */
    ClientConnection connect(ClientLink link);

    /**
     * Creates a peer for a client that has no socket of its own, such as one that sends HTTP requests.
     *
     * @param remoteHost the client's address without a port
     */
    Peer peer(String remoteHost);

    /** Creates a peer for the client of one HTTP request. Its login marks the request as {@link #proven}. */
    Peer peer(HttpServerRequest request);

    /**
     * Records that the client of an HTTP request has authenticated. Its socket then counts for that tenant, and no
     * longer for the client's address. Returns false if the tenant may have no more sockets on this node.
     */
    boolean proven(HttpServerRequest request, long tenantId);

    /** Closes the request's connection at once, also after the end of a response that its client has not read. */
    void abort(HttpServerRequest request);

    /** Returns the {@link Peer#outputProgress} of the request's connection. */
    long outputProgress(HttpServerRequest request);

    /**
     * Creates the publishers for a client whose protocol has no publish credit.
     *
     * @param peer the peer of the connection's link
     * @param bounds the limits for publishes that wait for credit
     */
    BufferedPublishers publishers(
            ClientConnection connection,
            Peer peer,
            BufferedPublishers.Callbacks responses,
            BufferedPublishers.Bounds bounds);

    /**
     * Creates a sender for a client that has logged in with this credential. All such clients on the event loop share
     * the producers of one internal connection.
     */
    BatchSender sharedSender(
            Credential credential, Peer peer, LinkTraits traits, BufferedPublishers.Callbacks responses);

    FrameInput input(Wire wire, ClientConnection connection, LinkMeters meters, FrameInput.Framing framing);

    FrameOutput output(Wire wire, LinkMeters meters);

    /** Returns whether that queue issued the receipt to a client of the tenant. */
    boolean isReceiptOf(long tenantId, long queueId, byte[] receipt);

    /** Returns the means to run a task at the end of the event loop's current turn. */
    LoopTurn turn();

    /** Returns the scheduler that limits the time which one turn spends on each client. */
    InputScheduler inputScheduler();

    Timers timers();

    /** Runs a task on this event loop. Any thread may call it. */
    void execute(Runnable task);

    /**
     * Adds an entry to the tenant's event log, for a refusal whose reason the protocol cannot send to its client.
     *
     * @param subject names the client
     * @param text must be the same for each occurrence of the same problem, so that the occurrences merge into one
     *     entry
     */
    void reportRefusal(String tenant, String subject, String text);

    /**
     * Adds an entry to the tenant's event log, for a client that timed out while the node delayed it, for example
     * because of a rate limit.
     *
     * @param subject names the client
     * @param text names the cause and the remedy; must be the same for each occurrence of the same problem
     */
    void reportTimeout(String tenant, String subject, String text);

    /** Returns whether the node has begun an orderly shutdown. */
    boolean isDraining();

    /**
     * Returns the counters of a protocol's bytes and frames.
     *
     * @param link the protocol's name in the metrics, for example {@code ws-json}
     */
    LinkMeters meters(String link);
}
