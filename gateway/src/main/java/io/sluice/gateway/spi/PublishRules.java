package io.sluice.gateway.spi;

/**
 * Applies <em>limit rules</em> to the publishes of one client. A limit rule is a rate limit for one queue group, queue
 * or API key, in addition to the tenant's own rate limits. <em>Confined to:</em> the connection's event loop.
 */
public interface PublishRules {
    /**
     * Returns whether the queue has an enforced publish rate of its own.
     *
     * @param address {@code group/queue}
     */
    boolean throttlesQueue(String address);

    /** Returns whether a rule delays the publish. If so, {@code retry} runs when it should be offered again. */
    boolean holds(String group, BufferedPublish publish, Runnable retry);

    /** Cancels a retry that is no longer needed. */
    void forget(Runnable waiter);

    /** Returns the maximum size of a batch that begins with this publish. */
    ClientConnection.BatchLimit step(String group, BufferedPublish first);
}
