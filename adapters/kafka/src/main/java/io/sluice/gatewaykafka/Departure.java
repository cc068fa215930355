package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.FrameOutput;

/**
 * Ends the connection of a client that the server disconnects, normally at the end of the client's current request.
 *
 * <p>A client with {@code acks=0} assumes that everything it has written is stored, so its connection ends in two
 * steps. First the socket is read until no backlog is left. Then the node closes its own side, which makes most clients
 * close theirs, and continues to read for a moment. Nothing that is read is dropped.
 */
final class Departure {
    private static final int LOOK_MS = 100;

    /**
     * The number of checks in a row that must find no input. One is not enough, since an event loop that has stalled
     * runs its timers before it reads.
     */
    private static final int CALM_LOOKS = 3;

    /**
     * The limit on the bytes that are read in each of the two steps: twice the size of the socket buffers of both ends.
     */
    private static final int MAX_BYTES = 16 << 20;

    private final KafkaLink link;
    private final FrameOutput output;
    private final boolean beganInRequest;
    private long bytes;
    private int calmLooks;
    private boolean outputEnded;
    private boolean done;

    Departure(KafkaLink link, FrameOutput output) {
        this.link = link;
        this.output = output;
        this.beganInRequest = link.body.isArriving();
        link.gateway.after(LOOK_MS, this::look);
    }

    /** Returns whether closing the connection now would lose records, or duplicate those of a large request. */
    boolean isStoring() {
        return beganInRequest || link.sender().neverRepeats();
    }

    /**
     * Counts a frame that was served, and ends the current step if it is due. A call with 0 bytes begins the departure.
     */
    void served(int frameBytes) {
        bytes += frameBytes;
        if (done || link.body.isArriving()) {
            return;
        }
        if (!link.sender().neverRepeats()) {
            done = true;
            link.closer.finish();
        } else if (bytes > MAX_BYTES) {
            step();
        }
    }

    /** Restarts the count of checks without input, since a paused socket may still have a backlog. */
    void paused() {
        calmLooks = 0;
    }

    private void look() {
        calmLooks = link.wire.isReading() && !link.input.hasWaiting() && !link.body.isArriving() ? calmLooks + 1 : 0;
        if (!done && !link.gateway.hasEnded()) {
            link.gateway.after(LOOK_MS, this::look);
            if (calmLooks >= CALM_LOOKS) {
                step();
            }
        }
    }

    private void step() {
        bytes = 0;
        calmLooks = 0;
        done = outputEnded;
        outputEnded = true;
        if (done) {
            // The requests that have arrived are still served, as when the client closes the socket.
            output.close();
        } else {
            link.wire.endOutput();
        }
    }
}
