package io.sluice.gateway.link;

import io.sluice.config.FreeShare;
import io.sluice.metrics.Meters.Counter;
import it.unimi.dsi.fastutil.longs.Long2IntOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the client sockets of this node, and decides which one to close when there are too many.
 *
 * <p>A socket <em>waits</em> until its client has logged in. One that only serves HTTP requests always waits. Some
 * sockets are reserved for waiting, so that clients can log in and operators get through however many sessions there
 * are.
 *
 * <p>A tenant may have all sessions except the last quarter. Tenants share that quarter as they share memory
 * ({@link FreeShare}): a tenant may have as many sessions as are still free, times its weight. So a single tenant gets
 * three quarters, and there is always capacity for the next tenant.
 *
 * <p><em>Invariants:</em> a new socket is never refused in favour of waiting ones. Instead, the socket that has waited
 * longest is closed (<em>displaced</em>). It is taken from the new socket's network if that exceeds its share or
 * {@code gateway.maxConnectionsPerAddress}. So a flood displaces its own sockets, and a client that logs in at once
 * gets through. Safe for any thread.
 */
public final class SocketLimits {
    private static final int FREE_SHARE = 16;
    private static final int MAX_FREE = 1024;
    /** One in this many sessions is withheld from tenants that already have many. */
    private static final int KEPT_SHARE = 4;

    /**
     * How many clients of each tenant are protected from displacement while they wait for the node after presenting an
     * API key. Further ones are treated like all other sockets.
     */
    private static final int MAX_SHOWN = 16;
    /**
     * At most one in this many sockets is protected in that way, over all tenants. Each tenant leaves as many to others
     * as it has.
     */
    private static final int SHOWN_SHARE = 4;

    /**
     * A displaced socket closes in a later turn of its event loop. While more than this many are closing, no further
     * sockets are accepted.
     */
    private static final int MAX_CLOSING = 128;

    /**
     * The budget for large logins, for each socket that the node may have. That is a sixteenth of the heap for one
     * socket.
     */
    private static final long LARGE_LOGIN_BYTES = 4 * 1024;

    private static final long MIN_LARGE_LOGIN_BYTES = 1 << 20;

    private final LargeLogins<Entry> large;
    private final int maxSockets;
    private final int maxSessions;
    private final int maxWaitingPerNetwork;
    private final Counter displaced;
    private final LinkedHashSet<Entry> waiting = new LinkedHashSet<>();
    private final Long2ObjectOpenHashMap<LinkedHashSet<Entry>> byNetwork = new Long2ObjectOpenHashMap<>();
    /** The number of sessions of each tenant that has any. */
    private final Long2IntOpenHashMap byTenant = new Long2IntOpenHashMap();
    /** The number of protected sockets of each tenant that has any. */
    private final Long2IntOpenHashMap shownByTenant = new Long2IntOpenHashMap();

    private int openCount;
    private int shownCount;
    private int sessionCount;

    /** @param displaced counts sockets that were closed to make room */
    public SocketLimits(int maxSockets, int maxWaitingPerNetwork, Counter displaced) {
        this.maxSockets = maxSockets;
        this.maxSessions = maxSockets - Math.min(MAX_FREE, Math.min(maxSockets - 1, 1 + maxSockets / FREE_SHARE));
        this.maxWaitingPerNetwork = maxWaitingPerNetwork;
        this.displaced = displaced;
        this.large = new LargeLogins<>(Math.max(MIN_LARGE_LOGIN_BYTES, maxSockets * LARGE_LOGIN_BYTES));
    }

    /**
     * Registers a new socket, which may displace another.
     *
     * @param close must close the socket in a later turn of its event loop, unless {@link Entry#mayStay} is true by
     *     then
     */
    Entry enter(long network, Runnable close) {
        Entry oldest;
        Entry entry = new Entry(close);
        synchronized (this) {
            openCount++;
            oldest = entry.join(network, openCount > maxSockets);
        }
        giveWay(oldest);
        return entry;
    }

    private void giveWay(@Nullable Entry oldest) {
        if (oldest != null) {
            displaced.add(1);
            oldest.close.run();
        }
    }

    /** Returns whether accepting must pause until displaced sockets have closed. */
    public synchronized boolean isOverfull() {
        return openCount >= maxSockets + MAX_CLOSING;
    }

    /** Sockets that are open, with or without a session. */
    public synchronized int openCount() {
        return openCount;
    }

    private boolean hasRoom(long tenantId, int weight) {
        long free = (long) maxSessions - sessionCount;
        return free > maxSessions / KEPT_SHARE || byTenant.get(tenantId) < FreeShare.limit(free, weight, 0);
    }

    private void count(long tenantId, int more) {
        sessionCount += more;
        add(byTenant, tenantId, more);
    }

    private static void add(Long2IntOpenHashMap counts, long tenantId, int more) {
        if (counts.addTo(tenantId, more) + more == 0) {
            counts.remove(tenantId);
        }
    }

    /** One socket. */
    final class Entry {
        private final Runnable close;
        private long network;
        private boolean waits;
        private boolean session;
        private long tenantId;
        /** The tenant of the API key that the client presented, while the socket is protected; otherwise 0. */
        private long shownTenantId;

        private boolean left;

        private Entry(Runnable close) {
            this.close = close;
        }

        /** Adds this socket to the waiting ones. Returns the socket that it displaces, or null. */
        private @Nullable Entry join(long from, boolean full) {
            LinkedHashSet<Entry> own = byNetwork.get(from);
            int ownCount = own == null ? 0 : own.size();
            boolean crowded = ownCount >= maxWaitingPerNetwork
                    || full && ownCount > waiting.size() / Math.max(1, byNetwork.size());
            Entry oldest = null;
            if (own != null && crowded) {
                oldest = own.iterator().next();
            } else if (full && !waiting.isEmpty()) {
                oldest = waiting.iterator().next();
            }
            if (oldest != null) {
                oldest.stopWaiting();
            }
            network = from;
            waits = true;
            waiting.add(this);
            byNetwork.computeIfAbsent(from, none -> new LinkedHashSet<>()).add(this);
            return oldest;
        }

        private void stopWaiting() {
            if (waits) {
                waits = false;
                large.remove(this);
                waiting.remove(this);
                LinkedHashSet<Entry> own = byNetwork.get(network);
                own.remove(this);
                if (own.isEmpty()) {
                    byNetwork.remove(network);
                }
            }
        }

        /** Moves the socket to the network of the client that a proxy has reported. */
        void cameFrom(long actual) {
            Entry oldest = null;
            synchronized (SocketLimits.this) {
                if (waits) {
                    stopWaiting();
                    oldest = join(actual, false);
                }
            }
            giveWay(oldest);
        }

        /**
         * Ends the session. The socket closes when the client has read the remaining output, and counts as waiting
         * until then. Otherwise clients that never read would lock others out.
         */
        void logout() {
            Entry oldest = null;
            synchronized (SocketLimits.this) {
                if (session && !left) {
                    session = false;
                    count(tenantId, -1);
                    oldest = join(network, openCount > maxSockets);
                }
            }
            giveWay(oldest);
        }

        /**
         * Records the size of this socket's large login. If all large logins exceed their budget, the oldest are
         * displaced.
         */
        void buffered(int bytes) {
            List<Entry> excess = new ArrayList<>();
            synchronized (SocketLimits.this) {
                if (waits) {
                    large.put(this, network, bytes);
                }
                for (Entry oldest = large.excess(); oldest != null; oldest = large.excess()) {
                    oldest.stopWaiting();
                    excess.add(oldest);
                }
            }
            excess.forEach(SocketLimits.this::giveWay);
        }

        /** Records activity of the client, so that other sockets are displaced first. */
        void stirred() {
            synchronized (SocketLimits.this) {
                if (waits && waiting.remove(this)) {
                    waiting.add(this);
                    LinkedHashSet<Entry> own = byNetwork.get(network);
                    own.remove(this);
                    own.add(this);
                }
            }
        }

        /**
         * Protects the socket while its client waits for the node, if the limits allow.
         *
         * @param tenant the tenant of the API key that the client presented; 0 for none
         */
        void showedKey(long tenant) {
            synchronized (SocketLimits.this) {
                if (tenant != 0
                        && !session
                        && !left
                        && shownByTenant.get(tenant) < Math.min(MAX_SHOWN, maxSockets / SHOWN_SHARE - shownCount)) {
                    stopWaiting();
                    shownTenantId = tenant;
                    shownCount++;
                    add(shownByTenant, tenant, 1);
                }
            }
        }

        private boolean forgetKey() {
            if (shownTenantId == 0) {
                return false;
            }
            add(shownByTenant, shownTenantId, -1);
            shownCount--;
            shownTenantId = 0;
            return true;
        }

        /**
         * Ends the protection, because the node has served the first request. Unless the client has logged in, the
         * socket waits like all others.
         */
        void answered() {
            Entry oldest = null;
            synchronized (SocketLimits.this) {
                if (forgetKey() && !session && !waits && !left) {
                    oldest = join(network, openCount > maxSockets);
                }
            }
            giveWay(oldest);
        }

        /**
         * Counts the socket as a session of the tenant. Returns false if the tenant may have no more sessions on this
         * node.
         */
        boolean login(long tenant, int weight) {
            synchronized (SocketLimits.this) {
                if (left || session || !hasRoom(tenant, weight)) {
                    return session;
                }
                stopWaiting();
                session = true;
                tenantId = tenant;
                count(tenant, 1);
                return true;
            }
        }

        /** Returns false once the socket has been displaced, unless its client has logged in since. */
        boolean mayStay() {
            synchronized (SocketLimits.this) {
                return waits || session || shownTenantId != 0;
            }
        }

        /** Unregisters the socket, because it is closed. */
        void leave() {
            synchronized (SocketLimits.this) {
                if (!left) {
                    left = true;
                    stopWaiting();
                    forgetKey();
                    openCount--;
                    if (session) {
                        count(tenantId, -1);
                    }
                }
            }
        }
    }
}
