package io.sluice.queuegroups.shard.append;

import io.sluice.config.LogSettings;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import io.sluice.queuegroups.shard.compress.EntryCompressor;
import io.sluice.queuegroups.shard.seal.EntrySealer;
import io.sluice.queuegroups.shard.seal.SealedBodyException;
import io.vertx.core.Context;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs waiting commands into log entries, and keeps a few entries in flight. Commands that arrive meanwhile form the
 * next entry.
 *
 * <p>Acks that no client waits for start no entry of their own for {@link #PATIENCE_MS}. Usually a publish arrives
 * within that time, and they share its entry.
 *
 * <p>While a light tenant is served alongside heavy ones, entries are small and only one is in flight, since the light
 * tenant waits for all entries in flight. Under {@link Contention}, the same applies to the commands of
 * {@link HeavyTenants}. Their share of an entry's work and disk time counts towards their next pause. The
 * {@link DiskThrottle} limits their bytes that wait for contended disks.
 *
 * <p><em>Invariants:</em> the entries in flight have at most the plain bytes of {@code inFlightEntries} entries of the
 * maximum size. The outcome of every command is reported exactly once.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class Proposer {
    /** Of an entry while a light tenant is served. */
    private static final int SMALL_BATCH_BYTES = 64 << 10;

    /** Each command uses at least this much of an entry's capacity, since even a tiny one takes time to apply. */
    private static final int MIN_ROOM_BYTES = 256;

    private static final long PATIENCE_MS = 5;

    private final Context context;
    private final ReplicatedLog log;
    private final FairQueue queue;
    private final HeavyTenants heavy;
    private final Contention contention;
    private final DiskTime disk;
    private final DiskThrottle throttle;
    private final Limits limits;
    private final Listener listener;
    private final LongSupplier clockMs;
    private EntrySealer sealer = EntrySealer.off();
    private EntryCompressor compressor = EntryCompressor.off();
    private Outages outages = new Outages(() -> 0, () -> 1, () -> true);
    private BooleanSupplier isSuspended = () -> false;
    private int inFlightCount;
    private long inFlightBytes;
    /** Whether no further entry may be in flight, since {@link #changedNs}. */
    private boolean busy;

    private long changedNs;
    /** Whether the time of acks that wait runs. */
    private boolean patient;

    private boolean awaitsEndOfPause;
    private boolean awaitsResumption;
    private boolean lastWasHeavy;

    /**
     * @param heavyPart how much of a small entry the commands of heavy tenants would fill, from 0 to 1
     * @param timeBytes the expected apply time, as {@link ApplyCosts} counts it
     */
    private record Gathered(List<Pending> commands, double heavyPart, int heavyBytes, long lightBytes, int timeBytes) {}

    /**
     * The limits on the size and number of entries.
     *
     * @param batchBytes an entry is closed when the next command would make it larger; a single larger command gets an
     *     entry of its own
     * @param inFlightEntries the number of slots for entries in flight
     * @param placeBytes several full entries may share each slot but the first, up to this many bytes
     */
    public record Limits(int batchBytes, int inFlightEntries, int placeBytes) {
        /** Five batches keep the disks of all replicas busy while the oldest entry commits. */
        public static Limits of(int batchBytes, LogSettings log) {
            return new Limits(batchBytes, log.inFlightEntries(), (int) Math.min(5L * batchBytes, log.maxEntryBytes()));
        }
    }

    /** The shard's leader. */
    public interface Listener {
        /** How long it took to apply the last entry. Any thread. */
        long lastApplyNs();

        /** The commands were applied, or failed together. Called on the shard's context. */
        void completed(List<Pending> commands, Entry entry, @Nullable Throwable failure);
    }

    /**
     * @param sizeBytes as it is stored
     * @param plainBytes before compression
     * @param sinceNs when it was appended
     * @param latencyNs from then to applied
     * @param busyNs for how long no further entry could be appended until this one completed
     */
    public record Entry(int sizeBytes, int plainBytes, long sinceNs, long latencyNs, long busyNs) {}

    public Proposer(
            Context context,
            ReplicatedLog log,
            FairQueue queue,
            Limits limits,
            LongSupplier clockMs,
            Listener listener) {
        this.context = context;
        this.log = log;
        this.queue = queue;
        this.heavy = queue.heavy();
        this.contention = heavy.contention();
        this.disk = new DiskTime(log::writingNs);
        this.throttle = new DiskThrottle(queue, disk);
        this.limits = limits;
        this.clockMs = clockMs;
        this.listener = listener;
    }

    /** Call it before the first command. */
    public void sealWith(EntrySealer encrypting) {
        sealer = encrypting;
    }

    /** Call it before the first command. */
    public void compressWith(EntryCompressor compressing) {
        compressor = compressing;
    }

    /** Call it before the first command. Without it, no outage is logged. */
    public void logOutages(Outages found) {
        outages = found;
    }

    /** Call it before the first command. Without it, heavy tenants are throttled only for this node's disk. */
    public void throttleFor(DiskThrottle.Replicas replicas) {
        throttle.watch(replicas);
    }

    /** Appends no entry while the condition is true. Commands wait meanwhile, up to the limits of their queue. */
    public void suspendWhile(BooleanSupplier condition) {
        isSuspended = condition;
    }

    /** Appends entries to the log while commands wait and more entries may be in flight. */
    public void pump() {
        if (!queue.isPatient()) {
            appendAll();
        } else if (!queue.isEmpty() && !patient) {
            patient = true;
            context.owner().setTimer(PATIENCE_MS, over -> {
                patient = false;
                appendAll();
            });
        }
    }

    private void appendAll() {
        while (hasRoom() && !queue.isEmpty()) {
            if (isSuspended.getAsBoolean()) {
                awaitResumption();
                return;
            }
            Gathered gathered = gather();
            if (gathered.commands.isEmpty()) {
                awaitEndOfPause();
                return;
            }
            append(gathered);
        }
    }

    private void awaitEndOfPause() {
        if (!awaitsEndOfPause) {
            awaitsEndOfPause = true;
            context.owner().setTimer(Math.max(1, heavy.pauseMs()), over -> {
                awaitsEndOfPause = false;
                pump();
            });
        }
    }

    private void awaitResumption() {
        if (!awaitsResumption) {
            awaitsResumption = true;
            context.owner().setTimer(1, over -> {
                awaitsResumption = false;
                pump();
            });
        }
    }

    /** Only full entries go beyond the count, since small ones would be cheaper together. */
    private boolean hasRoom() {
        int maxCount = inFlightEntries();
        return inFlightCount < maxCount
                || (queue.pendingBytes() >= limits.batchBytes()
                        && inFlightBytes <= (maxCount - 1L) * limits.placeBytes());
    }

    private int inFlightEntries() {
        return queue.servesLight() || (lastWasHeavy && isContended()) ? 1 : limits.inFlightEntries();
    }

    private boolean isContended() {
        return contention.isHigh() || throttle.level() >= 1;
    }

    private int batchBytes() {
        return queue.servesLight() ? Math.min(SMALL_BATCH_BYTES, limits.batchBytes()) : limits.batchBytes();
    }

    /** Nothing waits and nothing is in flight. */
    public boolean isIdle() {
        return inFlightCount == 0 && queue.isEmpty();
    }

    private Gathered gather() {
        List<Pending> commands = new ArrayList<>();
        int room = batchBytes() - ShardEntry.HEADER_BYTES;
        boolean small = room < SMALL_BATCH_BYTES;
        int maxHeavyBytes = Math.min(throttle.beginEntry(), isContended() ? SMALL_BATCH_BYTES : Integer.MAX_VALUE);
        int heavyBytes = 0;
        long allBytes = 0;
        int timeBytes = 0;
        sealer.begin();
        Pending next = queue.poll(Integer.MAX_VALUE);
        while (next != null) {
            if (sealer.admits(next.command())) {
                commands.add(next);
            } else {
                failWithoutKey(next);
            }
            int bytes = Math.max(
                    MIN_ROOM_BYTES, small ? queue.smallEntryBytes(next.command()) : queue.entryBytes(next.command()));
            room -= bytes;
            allBytes += bytes;
            timeBytes += queue.timeBytes(next.command());
            heavyBytes += heavy.isHeavy(next.command().tenantId()) ? bytes : 0;
            next = heavyBytes < maxHeavyBytes ? queue.poll(room) : null;
        }
        double heavyPart = Math.min(1, heavyBytes / (double) SMALL_BATCH_BYTES);
        return new Gathered(commands, heavyPart, heavyBytes, allBytes - heavyBytes, timeBytes);
    }

    private void failWithoutKey(Pending pending) {
        Throwable failure = new SealedBodyException("the tenant has no storage key on this node yet; retry");
        context.runOnContext(now -> listener.completed(List.of(pending), new Entry(0, 0, 0, 0, 0), failure));
    }

    private void append(Gathered gathered) {
        List<Pending> commands = gathered.commands;
        lastWasHeavy = gathered.heavyPart > 0.5;
        long beganNs = contention.nowNs();
        long entryMs = clockMs.getAsLong();
        ByteBuffer entry = pack(commands, entryMs);
        int sizeBytes = entry.remaining();
        int plainBytes = CompressedEntry.plainBytes(entry);
        long startNs = contention.nowNs();
        if (inFlightCount == 0) {
            disk.begin();
        }
        // By their size alone, hundreds of entries with a few slow commands each could be in flight.
        int flightBytes = Math.max(plainBytes, gathered.timeBytes);
        countInFlight(1, flightBytes, startNs);
        throttle.appended(commands, gathered.heavyBytes);
        appended(entry).whenComplete((index, failure) -> {
            long applyBeganNs = contention.nowNs() - listener.lastApplyNs();
            context.runOnContext(now -> {
                long endNs = contention.nowNs();
                long busyNs = busy ? endNs - changedNs : 0;
                countInFlight(-1, -flightBytes, endNs);
                throttle.completed(failure == null ? index : 0, gathered.heavyBytes);
                outages.endEntry(entryMs, clockMs.getAsLong(), failure == null, inFlightCount > 0);
                worked(startNs - beganNs + endNs - applyBeganNs, disk.committed(endNs), gathered);
                Entry completed = new Entry(sizeBytes, plainBytes, startNs, endNs - startNs, busyNs);
                listener.completed(commands, completed, failure);
                pump();
            });
        });
    }

    /** @param durationNs to pack an entry, to apply it, and for this event loop to learn of that */
    private void worked(long durationNs, DiskTime.Write write, Gathered gathered) {
        contention.stepTook(durationNs);
        long waitedNs = write.waitedNs() - gathered.lightBytes * DiskTime.OWN_WRITE_NS_PER_BYTE;
        if (waitedNs > 0 && delayedLight(gathered.commands)) {
            contention.waitedForDisk(waitedNs);
        }
        double diskPauseNs = throttle.level() * write.tookNs() * gathered.heavyPart;
        heavy.recordWork((long) (durationNs * gathered.heavyPart), (long) diskPauseNs);
    }

    private boolean delayedLight(List<Pending> commands) {
        return commands.stream()
                        .anyMatch(each -> contention.isLight(each.command().tenantId()))
                || queue.hasLight();
    }

    private void countInFlight(int change, int changeBytes, long nowNs) {
        inFlightCount += change;
        inFlightBytes += changeBytes;
        busy = inFlightCount >= inFlightEntries();
        changedNs = nowNs;
    }

    /**
     * Appends the entry. An immediate refusal by the log becomes a failed result, so that the entry's slot is freed.
     */
    private CompletionStage<Long> appended(ByteBuffer entry) {
        try {
            return log.append(entry);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ByteBuffer pack(List<Pending> commands, long entryMs) {
        ShardCommand outage = outages.beginEntry(entryMs);
        int sizeBytes = ShardEntry.HEADER_BYTES + (outage == null ? 0 : outage.sizeBytes());
        List<ShardCommand> logged = new ArrayList<>(commands.size());
        for (Pending pending : commands) {
            ShardCommand command = sealer.forEntry(pending.command());
            logged.add(command);
            sizeBytes += command.sizeBytes();
        }
        ByteBuffer target = ByteBuffer.allocate(sizeBytes + sealer.trailerBytes());
        ShardEntryWriter writer = new ShardEntryWriter(target);
        if (outage != null) {
            add(writer, outage);
        }
        for (ShardCommand command : logged) {
            add(writer, command);
        }
        writer.finish(entryMs);
        return compressor.compress(sealer.seal(target));
    }

    private static void add(ShardEntryWriter writer, ShardCommand command) {
        if (!writer.tryAdd(command)) {
            throw new IllegalStateException("a command does not fit where its size was counted");
        }
    }
}
