package io.sluice.queuegroups.machine.state;

import io.sluice.protocol.Selector;

/**
 * An estimate of the heap that a part of the state takes, by category. Queues and groups return it for statistics, from
 * which the node enforces each tenant's heap limit. It is not replicated state, so a new release may correct it. The
 * sizes assume compressed references, and {@code StateHeapTest} measures them.
 */
public record StateHeap(
        long queueBytes, long subscriptionBytes, long backlogBytes, long unackedBytes, long consumerBytes) {

    public static final StateHeap NONE = new StateHeap(0, 0, 0, 0, 0);

    /** Returns the error text for a command that is refused because the tenant's state must not grow. */
    public static String refusal(String remedy) {
        return "this tenant holds too much of a node's heap; " + remedy + ", or have the operator raise SLUICE_HEAP";
    }

    /**
     * Estimates the heap of a selector. Corrects the selector's own estimate, which counts one byte for each character.
     */
    public static long bytesOf(Selector selector) {
        return (long) selector.heapBytes()
                + selector.textHeapBytes()
                - selector.text().length();
    }

    public static StateHeap ofBacklog(long bytes) {
        return new StateHeap(
                /* queueBytes= */ 0, /* subscriptionBytes= */ 0, bytes, /* unackedBytes= */ 0, /* consumerBytes= */ 0);
    }

    public static StateHeap ofQueues(long bytes) {
        return new StateHeap(
                bytes,
                /* subscriptionBytes= */ 0,
                /* backlogBytes= */ 0,
                /* unackedBytes= */ 0,
                /* consumerBytes= */ 0);
    }

    public static StateHeap ofSubscriptions(long bytes) {
        return new StateHeap(
                /* queueBytes= */ 0, bytes, /* backlogBytes= */ 0, /* unackedBytes= */ 0, /* consumerBytes= */ 0);
    }

    public StateHeap plus(StateHeap other) {
        return new StateHeap(
                queueBytes + other.queueBytes,
                subscriptionBytes + other.subscriptionBytes,
                backlogBytes + other.backlogBytes,
                unackedBytes + other.unackedBytes,
                consumerBytes + other.consumerBytes);
    }

    public StateHeap minus(StateHeap other) {
        return plus(new StateHeap(
                -other.queueBytes,
                -other.subscriptionBytes,
                -other.backlogBytes,
                -other.unackedBytes,
                -other.consumerBytes));
    }

    public long totalBytes() {
        return queueBytes + subscriptionBytes + backlogBytes + unackedBytes + consumerBytes;
    }
}
