package io.sluice.gateway.flow;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.frame.SettleReceipts;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Renews the leases of the pulled messages that a publish acks, while that publish waits in this node (docs/adr/0248).
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class LeaseKeeper {
    /** The delay before the first renewal. Most waits end sooner, and so cause none. */
    private static final int FIRST_MS = 50;

    private static final int RENEW_MS = 3_000;
    private static final int KEEP_MS = 10_000;

    private final ClientConnection connection;
    private final Timers timers;
    private final Set<List<byte[]>> fresh = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private final Set<List<byte[]>> kept = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private boolean beginsSoon;
    private boolean renewsSoon;

    public LeaseKeeper(ClientConnection connection, Timers timers) {
        this.connection = connection;
        this.timers = timers;
    }

    /**
     * Starts renewing the leases of one publish.
     *
     * @param receipts {@link #remove} must get the same list object
     */
    public void add(List<byte[]> receipts) {
        fresh.add(receipts);
        if (!beginsSoon) {
            beginsSoon = true;
            timers.after(FIRST_MS, this::begin);
        }
    }

    public void remove(List<byte[]> receipts) {
        fresh.remove(receipts);
        kept.remove(receipts);
    }

    private void begin() {
        beginsSoon = false;
        keep(fresh);
        kept.addAll(fresh);
        fresh.clear();
        renewLater();
    }

    private void renewLater() {
        if (!renewsSoon && !kept.isEmpty() && connection.tenant() != null) {
            renewsSoon = true;
            timers.after(RENEW_MS, () -> {
                renewsSoon = false;
                keep(kept);
                renewLater();
            });
        }
    }

    /**
     * Renews the leases. A refusal needs no handling: the next renewal comes in time, and an expired lease fails its
     * publish.
     */
    private void keep(Set<List<byte[]>> publishes) {
        List<byte[]> receipts = publishes.stream().flatMap(List::stream).toList();
        if (!receipts.isEmpty()) {
            var unused = connection.ask(core -> core.settleReceipts(SettleReceipts.Action.KEEP, KEEP_MS, receipts));
        }
    }
}
