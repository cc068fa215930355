package io.sluice.gatewaykafka.produce;

import java.util.concurrent.TimeUnit;

/** Estimates when requests were sent. While a socket is paused, they wait unseen in its buffers. */
final class RequestAges {
    /** The approximate maximum that the socket buffers of both ends contain. */
    private static final int BUFFER_BYTES = 8 << 20;

    /** A socket that is read for this long has no backlog any more. */
    private static final long CAUGHT_UP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private long resumedNs;
    private long earliestNs;
    private long markNs;
    private long bytesSinceMark;

    RequestAges(long nowNs) {
        caughtUp(nowNs);
    }

    /** A pause has ended. */
    void resumed(long nowNs) {
        resumedNs = nowNs;
    }

    /** No older request can come any more. */
    void caughtUp(long nowNs) {
        resumedNs = nowNs - CAUGHT_UP_NS;
        earliestNs = nowNs;
        markNs = nowNs;
        bytesSinceMark = 0;
    }

    /** Returns the earliest time at which the client may have sent the request. */
    long arrived(long bytes, long nowNs) {
        bytesSinceMark += bytes;
        if (nowNs - resumedNs >= CAUGHT_UP_NS) {
            caughtUp(nowNs);
        } else if (bytesSinceMark >= BUFFER_BYTES) {
            earliestNs = markNs;
            markNs = nowNs;
            bytesSinceMark = 0;
        }
        return earliestNs;
    }
}
