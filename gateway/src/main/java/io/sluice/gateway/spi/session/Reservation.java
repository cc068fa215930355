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
 * Memory that is charged to a client's tenant before it is filled. Whatever makes more bytes out of a message takes
 * one first, and nothing can be decompressed without one.
 *
 * <p>Its holder ends it with {@link #sent} or {@link #close}. The end of the connection ends it too. <em>Confined
 * to:</em> the connection's event loop. It may lend it to a worker, which only asks what it covers and spends that.
 */
public final class Reservation {
    /** For a message that does not grow. It covers nothing, and every call on it does nothing. */
    public static final Reservation NONE = new Reservation(null, null, 0, false);

    /** How long a client may hold a loan while another tenant waits for one, or without reading while its own does. */
    private static final int LOAN_SECONDS = 30;

    private final @Nullable GrowthCharge growth;
    private final @Nullable Wire wire;
    private long chargedBytes;
    private long unspentBytes;
    private boolean lent;
    private @Nullable Runnable whenOverdue;

    /** Null for input, whose loan does not wait for the client. */
    private @Nullable LongSupplier progress;

    private long lastProgress;
    private int heldSeconds;
    private int stalledSeconds;

    private Reservation(@Nullable GrowthCharge growth, @Nullable Wire wire, long bytes, boolean lent) {
        this.growth = growth;
        this.wire = wire;
        this.chargedBytes = bytes;
        this.unspentBytes = bytes;
        this.lent = lent;
    }

    /**
     * Reserves bytes that the client will be sent. Returns null without room.
     *
     * @param retry runs once when the caller should ask again; the same object for the same work. Null if the caller
     *     refuses the work instead.
     */
    public static @Nullable Reservation forOutput(Peer peer, long bytes, @Nullable Runnable retry) {
        Reservation room =
                bytes == 0 ? NONE : take(peer.outputGrowth(), peer instanceof Wire wire ? wire : null, bytes, retry);
        if (room != null && room.lent) {
            room.progress = peer::outputProgress;
        }
        return room;
    }

    /** As {@link #forOutput}, for what grows out of the bytes that the client has sent. */
    public static @Nullable Reservation forInput(Peer peer, long bytes, @Nullable Runnable retry) {
        return bytes == 0 ? NONE : take(peer.inputGrowth(), null, bytes, retry);
    }

    /** Waits for {@link #forOutput}. The future has null if there was no room in time. */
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

    /** Waits for {@link #forInput}. The future never completes if the connection ends first. */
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
                Reservation room = reserve.apply(this);
                if (room != null) {
                    reserved.accept(room);
                }
            }
        };
        attempt.run();
        return attempt;
    }

    /** That retry of {@link #forOutput} will not run. */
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

    /** In short steps, since a timer keeps the connection in memory. */
    private void watch(GrowthCharge from) {
        if (!lent || from.isClosed()) {
            return;
        }
        heldSeconds++;
        if (progress != null) {
            long now = progress.getAsLong();
            // In the first second, the socket's buffers fill whether or not the client reads.
            stalledSeconds = now == lastProgress || heldSeconds == 1 ? stalledSeconds + 1 : 0;
            lastProgress = now;
        }
        boolean overdue = heldSeconds >= LOAN_SECONDS && from.isLoanAwaited()
                || stalledSeconds >= LOAN_SECONDS && from.blocksTenant(wire == null);
        if (overdue && whenOverdue != null) {
            whenOverdue.run();
        } else {
            from.after(1_000, () -> watch(from));
        }
    }

    /** Says how to end a client without a {@link Wire} that holds the node's loan for too long. */
    public void whenOverdue(Runnable abort) {
        if (lent) {
            whenOverdue = abort;
        }
    }

    /**
     * The same for a client whose socket its {@link Peer} does not know.
     *
     * @param progress see {@link Peer#outputProgress}
     */
    public void whenOverdue(Runnable abort, LongSupplier progress) {
        if (lent) {
            this.whenOverdue = abort;
            this.progress = progress;
        }
    }

    /** Covers so much more, if that fits the tenant's share now. */
    public boolean extend(long bytes) {
        if (growth == null || !growth.takeShare(bytes)) {
            return false;
        }
        chargedBytes += bytes;
        unspentBytes += bytes;
        return true;
    }

    /** Whether so many bytes can still be spent. */
    public boolean covers(long bytes) {
        return bytes <= unspentBytes;
    }

    /** Called before so many bytes are made. @throws IllegalStateException if they were not reserved */
    public void spend(long bytes) {
        if (bytes > unspentBytes) {
            throw new IllegalStateException(bytes + " bytes are to be made, but " + unspentBytes + " are reserved");
        }
        if (growth != null) {
            unspentBytes -= bytes;
        }
    }

    /** The result is charged elsewhere from now on. {@link #close} follows when it is gone. */
    public void handOver() {
        if (growth != null) {
            growth.give(chargedBytes);
            chargedBytes = 0;
            unspentBytes = 0;
        }
    }

    /** The result is in the client's output, which charges it. Without a wire, the connection must end with it. */
    public void sent() {
        handOver();
        if (lent && wire != null) {
            wire.outflow().whenTaken(this::close);
        }
    }

    /** The result is gone, or was never made. */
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
