package io.sluice.gateway.spi;

import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.http.HttpServerRequest;

/** What the gateway does for the protocols on one event loop. <em>Confined to:</em> the loop. */
public interface LoopServices {
    /**
     * A new connection. The link is not called before the end of the loop's turn. Where the node takes no clients now,
     * this one is told so and the link closed.
     */
    ClientConnection connect(ClientLink link);

    /**
     * A client that has no socket of its own, since it sends HTTP requests.
     *
     * @param remoteHost its address without a port
     */
    Peer peer(String remoteHost);

    /** The client of one HTTP request. Its login makes the request {@link #proven}. */
    Peer peer(HttpServerRequest request);

    /**
     * The client of an HTTP request has proved who it is: its socket counts for that tenant, no longer for the client's
     * address. Returns false if the node has no room for another socket of the tenant.
     */
    boolean proven(HttpServerRequest request, long tenantId);

    /** Closes the request's connection at once, also after the end of a response that its client has not read. */
    void abort(HttpServerRequest request);

    /** As {@link Peer#outputProgress}, for the request's connection. */
    long outputProgress(HttpServerRequest request);

    /**
     * Publishes for a client whose protocol knows no publish credit.
     *
     * @param peer of the connection's link
     * @param bounds of publishes that wait for credit
     */
    BufferedPublishers publishers(
            ClientConnection connection,
            Peer peer,
            BufferedPublishers.Callbacks responses,
            BufferedPublishers.Bounds bounds);

    /**
     * Publishes for a client that has logged in with this credential, over producers that it shares with the loop's
     * other such clients. Their connection is internal.
     */
    BatchSender sharedSender(
            Credential credential, Peer peer, LinkTraits traits, BufferedPublishers.Callbacks responses);

    FrameInput input(Wire wire, ClientConnection connection, LinkMeters meters, FrameInput.Framing framing);

    FrameOutput output(Wire wire, LinkMeters meters);

    /** Whether that queue gave the receipt to a client of the tenant. */
    boolean isReceiptOf(long tenantId, long queueId, byte[] receipt);

    /** What waits for the end of the loop's turn. */
    LoopTurn turn();

    /** Bounds what a turn of the loop serves of clients that send very much. */
    InputScheduler inputScheduler();

    Timers timers();

    /** Runs a task on this loop; any thread may call it. */
    void execute(Runnable task);

    /**
     * Leaves an event for a refusal whose reason the client's protocol cannot tell it.
     *
     * @param subject names the client
     * @param text always the same for the same thing
     */
    void reportRefusal(String tenant, String subject, String text);

    /**
     * Leaves an event for a client whose own timeout has ended a wait that the node caused, such as that for a rate.
     *
     * @param subject names the client
     * @param text names the cause and the remedy; always the same for the same thing
     */
    void reportTimeout(String tenant, String subject, String text);

    /** Whether the node has begun its orderly stop. */
    boolean isDraining();

    /** Counters of bytes and frames. @param link names them, for example {@code ws-json} */
    LinkMeters meters(String link);
}
