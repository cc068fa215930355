package io.sluice.gatewaykafka;

/**
 * Decides when a client that is sent away is read no further. That is at the end of its present request. But a client
 * with {@code acks=0} takes all that it has written for stored, so its socket is read until no backlog is left.
 */
final class Departure {
    private static final int LOOK_MS = 100;

    /** More than one, since a loop that has stalled runs its timers before it reads. */
    private static final int CALM_LOOKS = 3;

    /** Twice what the buffers of both ends hold. Beyond it, the client has written after it was sent away. */
    private static final int MOST_BYTES = 16 << 20;

    private final KafkaLink link;
    private long bytes;
    private int calmLooks;

    Departure(KafkaLink link) {
        this.link = link;
        link.gateway.after(LOOK_MS, this::look);
    }

    /** A frame was served, or with 0 bytes, the departure begins. */
    void served(int frameBytes) {
        bytes += frameBytes;
        if (!link.isInRequest() && (!link.sender().neverRepeats() || bytes > MOST_BYTES)) {
            link.finish();
        }
    }

    /** The socket is left unread for a while. */
    void paused() {
        calmLooks = 0;
    }

    private void look() {
        calmLooks = link.wire.isRead() && !link.input.hasWaiting() && !link.isInRequest() ? calmLooks + 1 : 0;
        if (calmLooks >= CALM_LOOKS) {
            link.finish();
        } else if (!link.gateway.hasEnded()) {
            link.gateway.after(LOOK_MS, this::look);
        }
    }
}
