package io.sluice.client;

import io.sluice.protocol.QueueAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The publishers through which the transactions of {@link SluiceClient#transaction} are committed. There is one for
 * each queue group, which the first commit in that group opens. Safe for any thread.
 */
final class TransactionPublishers {

    private final Function<String, Publisher> opener;
    private final Map<String, Publisher> byGroup = new ConcurrentHashMap<>();

    /** @param opener opens a publisher for a group; blocks */
    TransactionPublishers(Function<String, Publisher> opener) {
        this.opener = opener;
    }

    /**
     * Returns the publisher for the group of a queue. Blocks if the publisher must be opened.
     *
     * @param address {@code group/queue}, or empty if the queue is unknown
     */
    Publisher of(String address) {
        if (address.isEmpty()) {
            throw new IllegalStateException(
                    "a receipt in text form names no group: use publisher(group).transaction()");
        }
        String group = QueueAddress.of(address).group();
        Publisher known = byGroup.get(group);
        if (known != null && !known.hasEnded()) {
            return known;
        }
        // Open it without a lock. The event loop could block on that lock, and then never process the response.
        Publisher opened = opener.apply(group);
        Publisher kept = byGroup.merge(group, opened, (other, own) -> other.hasEnded() ? own : other);
        if (kept != opened) {
            opened.close();
        }
        return kept;
    }

    void close() {
        byGroup.values().forEach(Publisher::close);
    }
}
