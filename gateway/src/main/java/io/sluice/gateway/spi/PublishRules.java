package io.sluice.gateway.spi;

/** The publish rates of groups, queues and keys for one client. <em>Confined to:</em> the client's event loop. */
public interface PublishRules {
    /** Whether the queue has an enforced rate of its own. @param address {@code group/queue} */
    boolean throttlesQueue(String address);

    /** Whether the publish must wait; then {@code retry} is called in its turn. */
    boolean holds(String group, BufferedPublish publish, Runnable retry);

    /** Drops a retry that is no longer needed. */
    void forget(Runnable waiter);

    /** The size of a batch that begins with this publish. */
    ClientConnection.BatchLimit step(String group, BufferedPublish first);
}
