package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.shard.replica.ApplySample;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the commands that wait for the log, in one lane for each tenant. It serves the lanes by weighted deficit round
 * robin, with new tenants first.
 *
 * <p>At each visit, a tenant is granted a number of bytes in proportion to its weight. It keeps the unused part while
 * it has commands waiting. So over any period, two busy tenants get shares in the ratio of their weights, whatever the
 * sizes of their commands.
 *
 * <p>A tenant that had nothing waiting is <em>new</em>, and is visited once before all others. So a tenant that sends
 * little never waits for those that send much. The other lanes are in the <em>ring</em>. A lane that becomes empty
 * stays at the end of the ring until its next visit. A tenant that sends again before that visit is not new, and so
 * gains nothing by emptying its lane. These are the new and old flows of FQ-CoDel (RFC 8290). While slow commands make
 * the rounds long, a light tenant with ordinary commands is new each time. There may then always be new tenants, so a
 * quarter of the capacity is reserved for the ring.
 *
 * <p>A grant is {@code quantum × weight}. In the ring, it is a multiple of that while no light tenant
 * ({@link #servesLight}) is served, because each visit causes a confirm, a delivery and an ack on the network,
 * whatever its size.
 *
 * <p>A command's cost is its bytes plus, for commands of consumers, its {@link ExpectedWork}, which also counts towards
 * the size of an entry. If its apply time is worth more than that, it costs its time instead ({@link ApplyCosts}).
 *
 * <p>The lanes of {@link HeavyTenants} are skipped while these tenants are paused. {@link TenantCommands} defines the
 * order within a lane.
 *
 * <p><em>Invariants:</em> when nothing waits, there are no lanes.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class FairQueue {
    /** For so long the shard is considerate after it served a light tenant. */
    private static final long RECENT_MS = 1_000;

    private static final int MAX_QUANTA_OF_A_GRANT = 8;

    /** Larger grants make a round no longer than this. */
    private static final int QUANTA_OF_A_ROUND = 256;

    /** The ring goes first while new tenants are further ahead of their share than this. */
    private static final int MAX_NEWCOMER_LEAD_QUANTA = 32;

    private static final int NEWCOMER_BYTES_PER_RING_BYTE = 3;

    /** A full entry has the capacity of this many small ones. */
    private static final int SMALL_ENTRIES_PER_FULL = 4;

    private final Long2ObjectOpenHashMap<Lane> lanes = new Long2ObjectOpenHashMap<>();
    private final ArrayDeque<Lane> newcomers = new ArrayDeque<>();
    private final ArrayDeque<Lane> ring = new ArrayDeque<>();
    private final ArrayDeque<Lane> paused = new ArrayDeque<>();
    private final HeavyTenants heavy;
    private final int quantumBytes;
    private final Weights weights;
    private final LongSupplier steadyMs;
    private final ExpectedWork work = new ExpectedWork();
    private final ApplyCosts times = new ApplyCosts();
    private int count;
    private long pendingBytes;
    private int patientCount;

    /** The bytes that new tenants have used beyond their share while the ring waited. */
    private long newcomerLeadBytes;

    private long servedSlowMs = Long.MIN_VALUE / 2;
    private volatile long servedLightMs = Long.MIN_VALUE / 2;
    private volatile int maxCreditBytes;

    /** A tenant's share in the fair append, 1–100. */
    public interface Weights {
        int weight(long tenantId);
    }

    /** One tenant's waiting commands and what it may still spend. */
    private static final class Lane {
        final long tenantId;
        final TenantCommands commands = new TenantCommands();
        long grant;
        long deficit;
        long bytes;
        boolean granted;

        Lane(long tenantId) {
            this.tenantId = tenantId;
        }

        /** What it did not use lapses. */
        void rest() {
            deficit = 0;
            granted = false;
        }
    }

    public FairQueue(int quantumBytes, Weights weights, HeavyTenants heavy) {
        this.quantumBytes = quantumBytes;
        this.weights = weights;
        this.heavy = heavy;
        this.steadyMs = () -> Math.floorDiv(heavy.contention().nowNs(), 1_000_000);
    }

    public void add(Pending pending) {
        ShardCommand command = pending.command();
        Lane lane = lanes.get(command.tenantId());
        if (lane == null) {
            lane = new Lane(command.tenantId());
            lanes.put(command.tenantId(), lane);
            newcomers.addLast(lane);
        }
        long nowMs = steadyMs.getAsLong();
        lane.commands.add(pending, nowMs);
        times.requested(command.tenantId(), nowMs);
        lane.bytes += command.costBytes();
        counted(command, 1);
        heavy.contention().recordRequest(command.tenantId());
    }

    /**
     * Removes and returns the next command. Returns null if there is none, or if it is larger than {@code maxBytes}, in
     * which case it remains the next one. Commands of paused tenants are skipped.
     *
     * @param maxBytes the capacity left in the entry, as {@link #entryBytes} counts it
     */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    Pending poll(int maxBytes) {
        int barren = 0;
        boolean pause = heavy.pauseMs() > 0;
        if (!paused.isEmpty()) {
            resume(pause);
        }
        while (!newcomers.isEmpty() || !ring.isEmpty()) {
            ArrayDeque<Lane> line = nextLine();
            Lane lane = line.getFirst();
            if (lane.commands.isEmpty()) {
                line.removeFirst();
                lanes.remove(lane.tenantId);
                continue;
            }
            if (pause && heavy.isHeavy(lane.tenantId)) {
                paused.addLast(line.removeFirst());
                continue;
            }
            grant(lane, line == newcomers);
            Pending first = lane.commands.first();
            if (cost(first.command()) <= lane.deficit) {
                return entryBytes(first.command()) <= maxBytes ? take(lane, line) : null;
            }
            lane.granted = false;
            ring.addLast(line.removeFirst());
            if (line == ring && ++barren >= ring.size()) {
                skipBarrenRounds();
                barren = 0;
            }
        }
        return null;
    }

    private ArrayDeque<Lane> nextLine() {
        if (ring.isEmpty()) {
            newcomerLeadBytes = 0;
        }
        boolean ringIsDue = newcomerLeadBytes > (long) MAX_NEWCOMER_LEAD_QUANTA * quantumBytes;
        return newcomers.isEmpty() || ringIsDue ? ring : newcomers;
    }

    /** Pauses may follow each other without a gap. A tenant that has become light meanwhile goes on all the same. */
    private void resume(boolean pause) {
        for (Iterator<Lane> parked = paused.descendingIterator(); parked.hasNext(); ) {
            Lane lane = parked.next();
            if (!pause || !heavy.isHeavy(lane.tenantId)) {
                parked.remove();
                ring.addFirst(lane);
            }
        }
    }

    /**
     * Returns how much of an entry's capacity the command uses: its size plus the work that it causes. Otherwise a few
     * thousand small commands in one entry could delay all tenants.
     */
    int entryBytes(ShardCommand command) {
        return Math.max(command.sizeBytes() + work.bytes(command), timeBytes(command));
    }

    /**
     * As {@link #entryBytes}, for a small entry. Such entries commit one at a time, so each must hold as much of the
     * light tenants' ordinary work as a full one.
     */
    int smallEntryBytes(ShardCommand command) {
        int timeBytes = timeBytes(command);
        boolean ordinary =
                timeBytes <= ApplyCosts.COLD_BYTES && heavy.contention().isLight(command.tenantId());
        return Math.max(
                command.sizeBytes() + work.bytes(command), ordinary ? timeBytes / SMALL_ENTRIES_PER_FULL : timeBytes);
    }

    /** See {@link ApplyCosts#bytes}. */
    int timeBytes(ShardCommand command) {
        return times.bytes(command);
    }

    /**
     * Returns what the command costs of its lane's grant. A light tenant is charged little or no apply time, since a
     * stall or cold caches may have raised its estimate.
     */
    private int cost(ShardCommand command) {
        int bytes = command.costBytes() + work.bytes(command);
        int timeBytes = timeBytes(command);
        if (timeBytes > bytes && heavy.contention().isLight(command.tenantId())) {
            timeBytes = timeBytes > ApplyCosts.COLD_BYTES ? ApplyCosts.ORDINARY_BYTES : 0;
        }
        return Math.max(bytes, timeBytes);
    }

    /** Charges a tenant the time that its commands took. The charge outlasts its lane. */
    public void charge(ApplySample sample) {
        long bytes = times.measured(sample, steadyMs.getAsLong());
        if (bytes > 0) {
            heavy.recordUsage(sample.tenantId(), 0, bytes);
        }
    }

    /** See {@link ExpectedWork#applied}. */
    public void applied(long tenantId, int maxRuns) {
        work.applied(tenantId, maxRuns);
    }

    /** Drops the estimates for the tenants with these ids. */
    public void forgetTenants(LongPredicate which) {
        times.forgetTenants(which);
        work.forgetTenants(which);
    }

    /** See {@link ExpectedWork#fadeRouting}. */
    public void fadeRouting() {
        work.fadeRouting();
    }

    /** See {@link ExpectedWork#routed}. */
    public void routed(long tenantId, long maxSteps) {
        work.routed(tenantId, maxSteps);
    }

    HeavyTenants heavy() {
        return heavy;
    }

    /** Whether a command of a light tenant waits. */
    boolean hasLight() {
        return lanes.values().stream()
                .anyMatch(lane -> !lane.commands.isEmpty() && heavy.contention().isLight(lane.tenantId));
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether nothing waits but acks that may wait for other commands. */
    boolean isPatient() {
        return count == patientCount;
    }

    /** Cost of all waiting commands, without their work. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /** Cost of the tenant's waiting commands, without their work. */
    public long pendingBytes(long tenantId) {
        Lane lane = lanes.get(tenantId);
        return lane == null ? 0 : lane.bytes;
    }

    /**
     * Returns whether a light tenant was served within the last second: its lane became empty while heavy tenants had
     * much waiting. Everything in flight ahead of such a tenant delays it, and the heavy tenants do not need that much
     * in flight. Safe for any thread.
     */
    boolean servesLight() {
        return steadyMs.getAsLong() - servedLightMs < RECENT_MS;
    }

    /** Sets {@link Sharing#maxCreditBytes}. */
    void limitCredit(int maxBytes) {
        maxCreditBytes = maxBytes;
    }

    /** Any thread. */
    public Sharing sharing() {
        return new Sharing(servesLight(), 2 * heavy.allowance() * Sharing.PERIOD_MS / 1_000, maxCreditBytes);
    }

    private void grant(Lane lane, boolean isNew) {
        if (!lane.granted) {
            // Read the weight at each visit, since the lane of a constantly busy tenant is never recreated.
            int weight = Math.max(1, weights.weight(lane.tenantId));
            long quanta = isNew || servesLight() ? 1 : quantaOfALargeGrant();
            lane.grant = quanta * quantumBytes * weight;
            lane.deficit += lane.grant;
            lane.granted = true;
        }
    }

    private long quantaOfALargeGrant() {
        long weightsOfARound = Math.max(lanes.size(), heavy.heavyWeights());
        return Math.max(1, Math.min(MAX_QUANTA_OF_A_GRANT, QUANTA_OF_A_ROUND / weightsOfARound));
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private Pending take(Lane lane, ArrayDeque<Lane> line) {
        Pending first = lane.commands.removeFirst();
        int cost = cost(first.command());
        lane.deficit -= cost;
        lane.bytes -= first.command().costBytes();
        heavy.recordUsage(lane.tenantId, 1, (long) first.command().sizeBytes() + work.bytes(first.command()));
        work.taken(first.command());
        counted(first.command(), -1);
        int timeBytes = timeBytes(first.command());
        countLead(line, Math.max(cost, timeBytes));
        if (timeBytes > ApplyCosts.ORDINARY_BYTES && line == ring) {
            servedSlowMs = steadyMs.getAsLong();
        }
        if (lane.commands.isEmpty()) {
            if (pendingBytes >= quantumBytes && isLightBesideHeavy(lane)) {
                servedLightMs = steadyMs.getAsLong();
            }
            line.removeFirst();
            if (timeBytes <= ApplyCosts.COLD_BYTES && servesSlow() && !heavy.isHeavy(lane.tenantId)) {
                lanes.remove(lane.tenantId);
            } else {
                lane.rest();
                ring.addLast(lane);
            }
            forgetIfIdle();
        }
        return first;
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private void countLead(ArrayDeque<Lane> line, long bytes) {
        if (line == ring) {
            newcomerLeadBytes = Math.max(0, newcomerLeadBytes - NEWCOMER_BYTES_PER_RING_BYTE * bytes);
        } else if (servesSlow()) {
            newcomerLeadBytes += bytes;
        }
    }

    private boolean servesSlow() {
        return steadyMs.getAsLong() - servedSlowMs < RECENT_MS;
    }

    private boolean isLightBesideHeavy(Lane lane) {
        return lane.tenantId != 0 && heavy.heavyWeights() > 0 && !heavy.isHeavy(lane.tenantId);
    }

    private void counted(ShardCommand command, int more) {
        count += more;
        pendingBytes += (long) more * command.costBytes();
        if (command.isDeferrable()) {
            patientCount += more;
        }
    }

    /** Removes all lanes once no command waits, since every tenant has then been served. */
    private void forgetIfIdle() {
        if (count == 0) {
            ring.forEach(lane -> lanes.remove(lane.tenantId));
            ring.clear();
        }
    }

    /** No tenant can pay for its first command: grants all the rounds at once in which none would leave. */
    private void skipBarrenRounds() {
        long rounds = Long.MAX_VALUE;
        for (Lane lane : ring) {
            long missing = cost(lane.commands.first().command()) - lane.deficit;
            rounds = Math.min(rounds, (missing + lane.grant - 1) / lane.grant);
        }
        for (Lane lane : ring) {
            lane.deficit += Math.max(0, rounds - 1) * lane.grant;
        }
    }
}
