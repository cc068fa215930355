package io.sluice.gateway.session.node;

import io.sluice.gateway.flow.TenantStats;
import io.sluice.gateway.memory.BufferBudget;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Events;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.metrics.Meters;
import io.sluice.metrics.Meters.Counter;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RefusedLogins;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's metrics and console events on this node, which all event loops update. A console event is also logged,
 * unless it repeats a recent one or too many were logged recently. The <em>subject</em> of an event names the client or
 * the request that it concerns. Safe for any thread.
 */
public final class GatewayMeters {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.gateway.session.GatewayMeters");

    private final Meters meters;
    private final Events events;
    private final ConcurrentHashMap<Long, TenantStats> tenants = new ConcurrentHashMap<>();

    private final Counter failedLogins;
    private final Counter displacedConnections;
    /** Counts logins for which the node had no capacity, and also the sockets of {@link #displaced}. */
    public final Counter refusedConnections;
    /** Counts connections that were closed for a protocol violation, a late login, or an abuse of resources. */
    public final Counter badFrames;

    public final Counter sentReplies;
    public final Counter deliveredReplies;
    /** Counts connections that were closed because the client was silent or did not read, or for lack of memory. */
    public final Counter stalledConnections;

    public GatewayMeters(Meters meters) {
        this.meters = meters;
        this.events = meters.events();
        failedLogins = meters.counter("gateway.logins.failed", "Connections that presented no valid API key");
        displacedConnections = meters.counter(
                "gateway.connections.displaced", "Sockets without a session that were closed to admit new sockets");
        refusedConnections = meters.counter(
                "gateway.connections.refused",
                "Deprecated: displaced sockets, and logins over the node's connection limit");
        sentReplies = meters.counter("gateway.replies.sent", "Replies received from clients");
        deliveredReplies = meters.counter("gateway.replies.delivered", "Replies written to the requesting clients");
        badFrames = meters.counter("gateway.frames.bad", "Connections closed because the client sent invalid data");
        stalledConnections = meters.counter(
                "gateway.connections.stalled",
                "Connections closed because the client was silent or did not read, or for lack of memory");
    }

    /**
     * Adds 1 to {@link #stalledConnections} for a connection that is closed because its client was unresponsive. Also
     * records a console event, or only logs a line if the client had not logged in.
     *
     * @param tenant empty if the client had not logged in
     * @param reason what the client did, as the end of a sentence
     */
    public void closedUnresponsive(String tenant, String host, String reason) {
        stalledConnections.add(1);
        String text = "The connection of a client at " + host + " was closed: it " + reason + ".";
        if (tenant.isEmpty() || events.happened(Kind.CLIENT_CLOSED, tenant, host, text, 1)) {
            LOG.info("{}", text);
        }
    }

    public IgnoredSettings ignoredSettings() {
        return events.ignoredSettings();
    }

    /** Records a refusal as a console event. Changes no counter. */
    public void recordRefusal(String tenant, String subject, String text) {
        report(Kind.CLIENT_REFUSED, tenant, subject, text);
    }

    /**
     * Records as a console event that a client's own timeout has ended a wait which the node caused. Changes no
     * counter.
     */
    public void recordTimeout(String tenant, String subject, String text) {
        report(Kind.CLIENT_TIMED_OUT, tenant, subject, text);
    }

    /** Records as a console event that a consumer has missed its ack timeout. All partitions share one event. */
    public void recordAckTimeout(Principal client, String address) {
        String queue = Partitions.plain(address);
        String text = "A consumer of " + queue + " with API key " + client.keyName() + " has missed its ack timeout, so"
                + " the message was requeued, and a late ack is ignored. The consumer gets no further messages until it"
                + " settles one. Restart the consumer if it hangs. Otherwise, set the queue's ackTimeoutMs, and any ack"
                + " timeout of the consumer itself, above the longest job.";
        report(Kind.CONSUMER_HUNG, client.tenant(), queue, text);
    }

    private void report(Kind kind, String tenant, String subject, String text) {
        if (events.happened(kind, tenant, subject, text, 1)) {
            LOG.info("{}: {}", tenant.isEmpty() ? subject : "tenant " + tenant, text);
        }
    }

    /** Registers the gauges of the memory that the node uses for clients' data. */
    public void memory(ClientMemory memory) {
        gauge(memory.received(), "received");
        gauge(memory.unsent(), "unsent");
        gauge(memory.requests(), "requests");
    }

    private void gauge(BufferBudget budget, String part) {
        String name = "gateway.memory.bytes";
        meters.gauge(
                name,
                "Bytes buffered for clients: input that is not logged yet, and unsent output",
                budget::usedBytes,
                "part",
                part);
    }

    /** Returns the counters of the bytes and frames that a protocol reads and writes. */
    public LinkMeters link(String protocol) {
        return new LinkMeters(
                protocol,
                meters.counter("gateway.bytes", "Bytes on client connections", "protocol", protocol, "direction", "in"),
                meters.counter(
                        "gateway.bytes", "Bytes on client connections", "protocol", protocol, "direction", "out"),
                meters.counter(
                        "gateway.frames", "Frames on client connections", "protocol", protocol, "direction", "in"),
                meters.counter(
                        "gateway.frames", "Frames on client connections", "protocol", protocol, "direction", "out"));
    }

    /** Returns the tenant's statistics, and registers them at the first call. */
    public TenantStats tenant(long tenantId, String name) {
        return tenants.computeIfAbsent(tenantId, id -> new TenantStats(meters.tenant(name)));
    }

    /**
     * Removes the cached {@link TenantStats} of a deleted tenant. Its metrics stay registered until the node calls
     * {@code Meters.removeTenant}.
     */
    public void uncacheTenant(long tenantId) {
        tenants.remove(tenantId);
    }

    /** Counts sockets without a session that were closed to admit new ones, both as displaced and as refused. */
    public void displaced(long count) {
        displacedConnections.add(count);
        refusedConnections.add(count);
    }

    /** Counts a login with a valid credential, for which the tenant's quota, its heap or the node had no capacity. */
    public void loginOverLimit(String tenant) {
        RefusedLogins.count(meters, tenant, ErrorCode.QUOTA_EXCEEDED);
    }

    /** Counts a login or a renewal whose credential was refused. */
    public void loginFailed() {
        failedLogins.add(1);
    }
}
