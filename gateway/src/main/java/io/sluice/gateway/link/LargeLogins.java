package io.sluice.gateway.link;

import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The memory that sockets without a session share for large logins. No tenant can be charged for it yet.
 *
 * <p><em>Confined to:</em> the lock of its {@link SocketLimits}.
 */
final class LargeLogins<S> {
    private final long budgetBytes;
    private final Map<S, Charge> bySocket = new LinkedHashMap<>();
    private final Long2LongOpenHashMap byNetwork = new Long2LongOpenHashMap();
    private long usedBytes;

    private record Charge(long network, int bytes) {}

    LargeLogins(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** Sets a socket's bytes. A socket whose login grows keeps its position in the order. */
    void put(S socket, long network, int bytes) {
        release(bySocket.put(socket, new Charge(network, bytes)));
        byNetwork.addTo(network, bytes);
        usedBytes += bytes;
    }

    void remove(S socket) {
        release(bySocket.remove(socket));
    }

    private void release(@Nullable Charge charge) {
        if (charge != null) {
            usedBytes -= charge.bytes;
            if (byNetwork.addTo(charge.network, -charge.bytes) == charge.bytes) {
                byNetwork.remove(charge.network);
            }
        }
    }

    /**
     * Returns null within the budget. Otherwise returns the socket to close: the oldest of a network that uses at least
     * the average.
     */
    @Nullable
    S excess() {
        if (usedBytes <= budgetBytes) {
            return null;
        }
        long averageBytes = usedBytes / byNetwork.size();
        return bySocket.entrySet().stream()
                .filter(each -> byNetwork.get(each.getValue().network) >= averageBytes)
                .findFirst()
                .orElseThrow()
                .getKey();
    }
}
