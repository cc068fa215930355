package io.sluice.gatewaykafka.link;

/** Computes what a request costs its tenant, both on the client's node and on the coordinator's node. */
public final class RequestCosts {
    /** The heap that the open requests of a connection may use, however much heap the tenant uses. */
    public static final int FREE_BYTES = 16 * 1024;

    /** The size limit of every response except that to a Fetch, which has its own limit. */
    public static final int MAX_RESPONSE_BYTES = 8 << 20;

    private static final int REQUEST_BYTES = 400;
    private static final int ENTRY_BYTES = 100;
    private static final int NS_PER_BYTE = 100;
    private static final int MAX_TIMED_BYTES = 64 * 1024;

    private RequestCosts() {}

    /**
     * Returns the heap of an open request.
     *
     * @param entryCount the number of entries in all arrays of the request
     */
    public static long heapBytes(int keptBytes, int entryCount) {
        return REQUEST_BYTES + keptBytes + (long) ENTRY_BYTES * entryCount;
    }

    /**
     * Converts the time in a handler to bytes for fair queuing. The result is limited, so that a cold or busy node does
     * not overcharge a request.
     */
    public static int timedBytes(long elapsedNs) {
        return (int) Math.min(MAX_TIMED_BYTES, elapsedNs / NS_PER_BYTE);
    }
}
