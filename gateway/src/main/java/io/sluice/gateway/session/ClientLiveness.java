package io.sluice.gateway.session;

import io.sluice.gateway.spi.ClientLink;

/**
 * Tracks whether one client still sends data and still reads its socket; its {@link Connection} aborts the client if
 * not. Also sends the heartbeats by which the client checks the same of this node.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class ClientLiveness {
    private static final long RESPONSE_EVERY_NS = 100_000_000;
    /** How many heartbeats are sent within the silence that either side permits. */
    private static final int HEARTBEATS_PER_SILENCE = 5;
    /** A client that has read this many bytes is not stalled, although megabytes may still wait for it. */
    private static final int PROGRESS_BYTES = 128 * 1024;

    private final ClientLink link;
    private long maxSilenceNs;
    private long lastReceivedNs;
    private long lastHeartbeatNs;
    private long fullSinceNs;
    /** The peak of the unsent bytes since {@link #fullSinceNs}. */
    private long peakUnsentBytes;
    /** Whether the socket's send buffer was full at the last sample, and the stall has not been cleared since. */
    private boolean full;

    ClientLiveness(ClientLink link, long nowNs) {
        this.link = link;
        this.lastReceivedNs = nowNs;
        this.lastHeartbeatNs = nowNs;
    }

    /** Sets the silence after which the client counts as lost; 0 for no limit. */
    void setMaxSilence(long silenceMs) {
        maxSilenceNs = silenceMs * 1_000_000;
    }

    void onReceived(long nowNs) {
        lastReceivedNs = nowNs;
    }

    /** Responds to a client's heartbeat, but at most every 100 ms, so that a flood of heartbeats costs little. */
    void respondToHeartbeat() {
        if (lastReceivedNs - lastHeartbeatNs >= RESPONSE_EVERY_NS) {
            lastHeartbeatNs = lastReceivedNs;
            link.heartbeatDue();
        }
    }

    /** Sends a heartbeat when one is due. Sends none if the silence has no limit. */
    void sendHeartbeatIfDue(long nowNs) {
        if (maxSilenceNs > 0 && nowNs - lastHeartbeatNs > maxSilenceNs / HEARTBEATS_PER_SILENCE) {
            lastHeartbeatNs = nowNs;
            link.heartbeatDue();
        }
    }

    /** Returns whether the client has sent nothing for longer than permitted. */
    boolean isSilent(long nowNs) {
        return maxSilenceNs > 0 && nowNs - lastReceivedNs > maxSilenceNs;
    }

    /**
     * Samples whether the client's socket is full. While the node does not read the socket, also restarts the client's
     * silence. Call it a few times within the shortest time limit.
     */
    void sampleSocket(long nowNs) {
        if (!link.peer().isReading()) {
            // The node does not read the socket, so the silence is not the client's fault.
            lastReceivedNs = nowNs;
        }
        if (link.peer().writable()) {
            full = false;
            return;
        }
        long unsentBytes = link.peer().memory().unsent().usedBytes();
        if (!full || unsentBytes <= peakUnsentBytes - PROGRESS_BYTES) {
            full = true;
            fullSinceNs = nowNs;
            peakUnsentBytes = 0;
        }
        peakUnsentBytes = Math.max(peakUnsentBytes, unsentBytes);
    }

    /** Returns whether the socket has been full, without progress, for longer than the limit. */
    boolean isStalled(long nowNs, long limitMs) {
        return full && nowNs - fullSinceNs > limitMs * 1_000_000;
    }

    /** Clears the stall, because the client reads again or because its connection is being aborted. */
    void clearStall() {
        full = false;
    }
}
