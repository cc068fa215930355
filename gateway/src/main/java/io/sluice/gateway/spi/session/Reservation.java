package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.GrowthCharge;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Wire;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Memory that is counted towards a tenant's limit before it is allocated. Code that expands a message, for example by
 * decompressing or escaping it, must get a reservation first, so that small messages cannot exhaust the heap.
 *
 * <p>A reservation may exceed the tenant's share of memory, so that a message of any size can be processed. Such a
 * reservation is a <em>loan</em>. A node grants only a few loans at a time, so a client that keeps one for too long
 * while others wait is disconnected.
 *
 * <p>The owner ends a reservation with {@link #sent} or {@link #close}. The end of the connection ends it too.
 * <em>Confined to:</em> the connection's event loop. A worker may use it temporarily, but may call only {@link #covers}
 * and {@link #spend}.
 */
public final class Reservation {
    /** The reservation of zero bytes, for a message that does not grow. It need not be closed. */
    public static final Reservation NONE = new Reservation(null, null, 0, false);

    /**
     * How long a client may keep a loan while another tenant waits for one. It is also how long a client with a loan
     * may read nothing while its own tenant waits for memory.
     */
    private static final int LOAN_SECONDS = 30;

    private final @Nullable GrowthCharge growth;
    private final @Nullable Wire wire;
    private long chargedBytes;
    private long unspentBytes;
    private boolean lent;
    private @Nullable Runnable whenOverdue;

    /** Supplies the client's progress in reading. Null for input, whose loan does not depend on the client. */
    private @Nullable LongSupplier progress;

    private long lastProgress;
    private int loanSeconds;
    private int stalledSeconds;

    private Reservation(@Nullable GrowthCharge growth, @Nullable Wire wire, long bytes, boolean lent) {
        this.growth = growth;
        this.wire = wire;
        this.chargedBytes = bytes;
        this.unspentBytes = bytes;
        this.lent = lent;
    }

    /**
     * Reserves memory for output to the client. Returns null if none is available now.
     *
     * @param retry runs once when the caller should try again; pass the same object for the same work. Null if the
     *     caller refuses the work instead of waiting
     */
    public static @Nullable Reservation forOutput(Peer peer, long bytes, @Nullable Runnable retry) {
        Reservation reservation =
                bytes == 0 ? NONE : take(peer.outputGrowth(), peer instanceof Wire wire ? wire : null, bytes, retry);
        if (reservation != null && reservation.lent) {
            reservation.progress = peer::outputProgress;
        }
        return reservation;
    }

    /** Like {@link #forOutput}, for the expansion of the client's input. */
    public static @Nullable Reservation forInput(Peer peer, long bytes, @Nullable Runnable retry) {
        return bytes == 0 ? NONE : take(peer.inputGrowth(), null, bytes, retry);
    }

    /** Retries {@link #forOutput} until it succeeds. Completes with null if no memory became available in time. */
    public static Future<@Nullable Reservation> awaitOutput(Peer peer, long bytes, int patienceMs) {
        Promise<@Nullable Reservation> result = Promise.promise();
        Runnable attempt = attempts(retry -> forOutput(peer, bytes, retry), result::complete);
        if (!result.future().isComplete()) {
            peer.outputGrowth().after(patienceMs, () -> {
                cancelOutput(peer, attempt);
                result.tryComplete(null);
            });
        }
        return result.future();
    }

    /** Retries {@link #forInput} until it succeeds. The future never completes if the connection ends first. */
    public static Future<Reservation> awaitInput(Peer peer, long bytes) {
        Promise<Reservation> result = Promise.promise();
        attempts(retry -> forInput(peer, bytes, retry), result::complete);
        return result.future();
    }

    /** Makes a first attempt to reserve, and returns the retry that makes the further ones. */
    private static Runnable attempts(
            Function<Runnable, @Nullable Reservation> reserve, Consumer<Reservation> reserved) {
        Runnable attempt = new Runnable() {
            @Override
            public void run() {
                Reservation reservation = reserve.apply(this);
                if (reservation != null) {
                    reserved.accept(reservation);
                }
            }
        };
        attempt.run();
        return attempt;
    }

    /** Cancels a retry that was passed to {@link #forOutput}. */
    public static void cancelOutput(Peer peer, Runnable retry) {
        peer.outputGrowth().forget(retry);
    }

    private static @Nullable Reservation take(
            GrowthCharge growth, @Nullable Wire wire, long bytes, @Nullable Runnable retry) {
        boolean hadLoan = growth.hasLoan();
        if (!growth.take(bytes, retry)) {
            return null;
        }
        Reservation reservation = new Reservation(growth, wire, bytes, !hadLoan && growth.hasLoan());
        if (reservation.lent) {
            reservation.whenOverdue = wire == null ? null : wire::abort;
            growth.after(1_000, () -> reservation.watch(growth));
        }
        return reservation;
    }

    /**
     * Checks each second whether the loan is overdue. One long timer would keep a closed connection in memory until it
     * expires.
     */
    private void watch(GrowthCharge from) {
        if (!lent || from.isClosed()) {
            return;
        }
        loanSeconds++;
        if (progress != null) {
            long now = progress.getAsLong();
            // In the first second, the socket's buffers fill whether or not the client reads.
            stalledSeconds = now == lastProgress || loanSeconds == 1 ? stalledSeconds + 1 : 0;
            lastProgress = now;
        }
        boolean overdue = loanSeconds >= LOAN_SECONDS && from.isLoanAwaited()
                || stalledSeconds >= LOAN_SECONDS && from.blocksTenant(wire == null);
        if (overdue && whenOverdue != null) {
            whenOverdue.run();
        } else {
            from.after(1_000, () -> watch(from));
        }
    }

    /** Sets the task that disconnects a client without a {@link Wire} if it keeps a loan for too long. */
    public void whenOverdue(Runnable abort) {
        if (lent) {
            whenOverdue = abort;
        }
    }

    /**
     * Like {@link #whenOverdue(Runnable)}, for a client whose {@link Peer} has no access to its socket.
     *
     * @param progress see {@link Peer#outputProgress}
     */
    public void whenOverdue(Runnable abort, LongSupplier progress) {
        if (lent) {
            this.whenOverdue = abort;
            this.progress = progress;
        }
    }

    /** Reserves additional bytes if they fit into the tenant's share now. Returns whether it did. */
    public boolean extend(long bytes) {
        if (growth == null || !growth.takeShare(bytes)) {
            return false;
        }
        chargedBytes += bytes;
        unspentBytes += bytes;
        return true;
    }

    /** Returns whether at least this many reserved bytes are still unused. */
    public boolean covers(long bytes) {
        return bytes <= unspentBytes;
    }

    /**
     * Marks reserved bytes as used. Call it before allocating them.
     *
     * @throws IllegalStateException if they were not reserved
     */
    public void spend(long bytes) {
        if (bytes > unspentBytes) {
            throw new IllegalStateException(bytes + " bytes are to be made, but " + unspentBytes + " are reserved");
        }
        if (growth != null) {
            unspentBytes -= bytes;
        }
    }

    /**
     * Releases the reserved bytes, because the expanded message is counted in another memory account from now on. A
     * loan continues until {@link #close}, which must be called when the message has been freed.
     */
    public void handOver() {
        if (growth != null) {
            growth.give(chargedBytes);
            chargedBytes = 0;
            unspentBytes = 0;
        }
    }

    /**
     * Releases the reserved bytes, because the expanded message is now in the client's output, whose memory is counted
     * separately. A loan ends when the socket has accepted that output. For a client without a {@link Wire}, this
     * method does not end the loan.
     */
    public void sent() {
        handOver();
        if (lent && wire != null) {
            wire.outflow().whenTaken(this::close);
        }
    }

    /** Releases the reserved bytes and any loan, because the expanded message has been freed or was never created. */
    public void close() {
        handOver();
        if (lent && growth != null) {
            lent = false;
            whenOverdue = null;
            progress = null;
            growth.repay();
        }
    }
}
