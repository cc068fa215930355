package io.sluice.queuegroups.shard.replica;

import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogReader;
import io.sluice.log.api.LogStateMachine;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.StateDivergedException;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.CommandCheck;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.StateHashCheck;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.SelectorWork;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.group.QueueSearch;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.store.IndexPages;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import io.sluice.queuegroups.shard.compress.CompressionRatios;
import io.sluice.queuegroups.shard.compress.PlainEntries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the shard's machine to its log. It applies the entries and, while this replica leads, passes the effects to
 * the verticles of their groups.
 *
 * <p><em>Invariants:</em> if an entry reveals that this replica's state differs from the leader's, none of its effects
 * is performed, and the node stops.
 *
 * <p><em>Confined to:</em> the shard's apply thread, except for the methods that allow any thread. Other threads read
 * the machine between two entries.
 */
public final class ShardStateMachine implements LogStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ShardStateMachine.class);
    private static final String SNAPSHOT_FILE = "machine";
    private static final String RATIOS_FILE = "compression";

    private final MachineLimits limits;

    private final LogClock clock;
    private final LongSupplier steadyNs;
    private final ApplyTimer timer;
    private final ExportPins exportPins = new ExportPins();
    /** Held by users of the machine. Fair, since readers could otherwise wait while entries follow each other. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final ConcurrentHashMap<Long, Integer> consumerWork = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, SelectorWork.Use> selectorWork = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Long, TenantCounts> counts = new ConcurrentHashMap<>();
    private final PlainEntries plainEntries = new PlainEntries();
    private ShardMachine machine;
    private CompressionRatios ratios = new CompressionRatios();
    private volatile boolean hasCompressedEntries;
    private volatile @Nullable LogReader log;
    private volatile LongConsumer pageReads = count -> {};
    private @Nullable EffectSink sink;
    private @Nullable Leadership leadership;
    private volatile boolean onBus;
    private Effects effects = Effects.DROP;
    private volatile long nextDueMs = Long.MAX_VALUE;
    private volatile long changeCount;
    private volatile long lastApplyNs;
    private volatile boolean wantsLimits;
    private volatile long term;
    private volatile LoggedHash loggedHash = LoggedHash.NONE;
    private volatile int machineVersion = 1;
    private volatile boolean diverged;
    private volatile boolean hashing;
    private volatile long fixedFrom = Long.MAX_VALUE;
    private volatile List<ShardCommand> fanOuts = List.of();
    private volatile List<Long> selectorFilterTenants = List.of();
    private long changes;
    /** A snapshot whose steps nobody has begun to take. */
    private volatile @Nullable Snapshot unwritten;

    /** What the last STATE_HASH left. @param index its log index, 0 if there was none */
    public record LoggedHash(long index, long hash) {
        static final LoggedHash NONE = new LoggedHash(0, 0);
    }

    /** Takes the effects of one entry. */
    public interface EffectSink extends Effects {

        /** The entry is done. */
        void flush();
    }

    /** Told, with the machine locked, when this replica begins and ceases to lead. */
    public interface Leadership {
        void leading(ShardMachine machine);

        void following();
    }

    /** @param clock follows the entries that are applied */
    public ShardStateMachine(MachineLimits limits, LogClock clock, LongSupplier steadyNs) {
        this(limits, clock, steadyNs, ApplyTimer.cpuClock(steadyNs));
    }

    /** @param cpuNs the calling thread's CPU time; it matters only if the steady clock advances during a command */
    public ShardStateMachine(MachineLimits limits, LogClock clock, LongSupplier steadyNs, LongSupplier cpuNs) {
        this.steadyNs = steadyNs;
        this.timer = new ApplyTimer(steadyNs, cpuNs);
        this.limits = limits;

        this.clock = clock;
        this.machine = new ShardMachine(MachineLimits.DEFAULT, this::loggedMessage);
        this.wantsLimits = wantsLimits(machine);
    }

    /**
     * Passes effects and changes of leadership on from now on. Reports at once if this replica leads already. Call it
     * before this replica appends its first entry. Any thread that may wait.
     */
    public void attach(EffectSink effectSink, Leadership listener) {
        alone(() -> {
            sink = effectSink;
            leadership = listener;
            if (term != 0) {
                onLeading(term);
            }
        });
    }

    @Override
    public void readFrom(LogReader reader) {
        log = reader;
    }

    /** See {@link IndexPages.Source}. Any thread that may wait. */
    public @Nullable ByteBuffer loggedMessage(long index, int ordinal) {
        pageReads.accept(1);
        LogReader reader = log;
        try {
            ByteBuffer entry = reader == null ? null : plainEntries.of(reader).read(index);
            return entry == null ? null : EntryMessages.withoutBodies(entry).slice(ordinal, 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Returns the decompressor through which this replica's entries must be read. Any thread. */
    public PlainEntries plainEntries() {
        return plainEntries;
    }

    @Override
    public int plainBytes(ByteBuffer entry) {
        return CompressedEntry.plainBytes(entry);
    }

    /** The counter is told of each index page that is read from now on. Any thread. */
    public void countPageReads(LongConsumer counter) {
        pageReads = counter;
    }

    /** The shard takes requests from the event bus now. As a leader before that, it would keep all nodes waiting. */
    public void joinedBus() {
        onBus = true;
    }

    @Override
    public boolean mayLead() {
        return onBus;
    }

    @Override
    public void apply(long index, ByteBuffer entry) {
        long startNs = steadyNs.getAsLong();
        ByteBuffer plain = plainEntries.forApply(index, entry, term == 0 ? null : log);
        alone(() -> {
            ratios.add(index, plain.remaining(), entry.remaining(), CompressedEntry.uncompressedBytes(entry));
            applyNow(index, plain);
        });
        lastApplyNs = steadyNs.getAsLong() - startNs;
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private void applyNow(long index, ByteBuffer entry) {
        long malformedCount = machine.malformedCount();
        if (effects == Effects.DROP) {
            machine.apply(index, entry, effects);
        } else {
            timer.beginEntry();
            machine.apply(index, entry, effects, timer);
            timer.endEntry();
        }
        if (machine.malformedCount() != malformedCount) {
            refuseUnreadable(index, entry);
        }
        if (machine.hashes().divergedIndex() != 0) {
            diverged = true;
            throw new StateDivergedException(machine.hashes().divergedIndex());
        }
        publishStats();
        if (effects != Effects.DROP) {
            machine.consumerWork().forEach((tenantId, runs) -> consumerWork.merge(tenantId, runs, Math::max));
            machine.selectorWork()
                    .forEach((tenantId, use) -> selectorWork.merge(tenantId, use, SelectorWork.Use::plus));
        }
        changeCount = ++changes;
        flush();
    }

    @Override
    public void onLeading(long newTerm) {
        alone(() -> {
            term = newTerm;
            if (sink != null && leadership != null) {
                effects = sink;
                leadership.leading(machine);
            }
        });
    }

    @Override
    public void onFollowing(String leader) {
        alone(() -> {
            effects = Effects.DROP;
            term = 0;
            if (leadership != null) {
                leadership.following();
            }
        });
    }

    @Override
    public Capture capture() {
        Snapshot abandoned = unwritten;
        if (abandoned != null) {
            // The machine would keep copies for it for ever.
            inSteps(abandoned::step);
        }
        Snapshot snapshot = read(ShardMachine::capture);
        byte[] encodedRatios = read(this::encodeRatios);
        unwritten = snapshot;
        return (directory, pace) -> {
            unwritten = null;
            inSteps(snapshot::step);
            write(snapshot.parts(), directory.resolve(SNAPSHOT_FILE), pace);
            if (encodedRatios.length > 0) {
                write(List.of(ByteBuffer.wrap(encodedRatios)), directory.resolve(RATIOS_FILE), pace);
            }
        };
    }

    /** Returns no bytes if no live message is in a compressed entry. */
    private byte[] encodeRatios(ShardMachine now) {
        ratios.removeDead(now.ledgers()::liveBytes);
        return ratios.isEmpty() ? new byte[0] : ratios.encode();
    }

    @Override
    public void restore(Path directory) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(SNAPSHOT_FILE)));
        Path ratiosFile = directory.resolve(RATIOS_FILE);
        byte[] encodedRatios = Files.exists(ratiosFile) ? Files.readAllBytes(ratiosFile) : new byte[0];
        try {
            ShardMachine restored = ShardMachine.restore(bytes, this::loggedMessage);
            alone(() -> {
                machine = restored;
                ratios = CompressionRatios.decode(encodedRatios);
                counts.clear();
                publishStats();
                changeCount = ++changes;
            });
        } catch (IllegalArgumentException e) {
            throw new IOException("snapshot " + directory + " cannot be restored: " + e.getMessage(), e);
        }
    }

    /** The release that logged it did apply what this one cannot read: to go on would lose its effects. */
    private static void refuseUnreadable(long index, ByteBuffer entry) {
        String newer = CommandReader.describeUnsupported(entry);
        if (newer != null) {
            throw new IllegalStateException("entry " + index + ": " + newer + ": upgrade this node");
        }
        String problem = CommandCheck.problemIn(entry);
        if (problem != null) {
            throw new IllegalStateException("entry " + index + " cannot be read (" + problem
                    + "): start the release that wrote it, and report this");
        }
        LOG.warn(
                "entry {} has a command that contradicts the shard's state; its sender got an error. This"
                        + " is a bug: report it with this log",
                index);
    }

    private void publishStats() {
        clock.applied(machine.timeMs());
        machine.ledgers()
                .drainChangedCounts((tenantId, now) ->
                        counts.compute(tenantId, (id, before) -> now.equals(TenantCounts.NONE) ? null : now));
        nextDueMs = machine.nextDueMs();
        wantsLimits = wantsLimits(machine);
        machineVersion = machine.machineVersion();
        fixedFrom = machine.moves().noRelocationFromIndex();
        hasCompressedEntries = !ratios.isEmpty();
        fanOuts = machine.fanOuts();
        selectorFilterTenants = machine.selectorScans().tenants();
        publishHash();
    }

    private void publishHash() {
        StateHashCheck hashes = machine.hashes();
        if (hashes.index() != loggedHash.index()) {
            loggedHash = new LoggedHash(hashes.index(), hashes.hash());
        }
        hashing = hashes.isBusy();
    }

    /** Completes the hash that a STATE_HASH began, while entries go on. Any thread that may wait. */
    public void finishHash() {
        inSteps(() -> {
            machine.hashes().step();
            publishHash();
            return hashing;
        });
    }

    /** Whether the hash of the last STATE_HASH is not complete yet. Any thread. */
    public boolean isHashing() {
        return hashing;
    }

    private boolean wantsLimits(ShardMachine of) {
        return !of.limits().equals(limits.inVersion(of.machineVersion()));
    }

    /**
     * What this node is configured with, to be proposed where it leads and other limits are in force; null where they
     * are. Any thread.
     */
    @Nullable
    public ShardCommand limitsToSet() {
        return wantsLimits ? limits.inVersion(machineVersion).forShard() : null;
    }

    @Override
    public LivePins livePins() {
        LivePins pins = exportPins.beside(machine.ledgers()::liveBytes);
        return new LivePins() {
            @Override
            public long liveBytes(long firstIndex, long lastIndex) {
                return pins.liveBytes(firstIndex, lastIndex);
            }

            @Override
            public double storedShare(long firstIndex, long lastIndex) {
                return ratios.storedShare(pins, firstIndex, lastIndex);
            }
        };
    }

    /** Returns whether live messages may be in compressed entries. Any thread. */
    public boolean hasCompressedEntries() {
        return hasCompressedEntries;
    }

    /** Returns the stored bytes for each plain byte of all live messages, from 0 to 1. Any thread that may wait. */
    public double storedShare() {
        return read(now -> ratios.storedShare(now.ledgers()::liveBytes, 0, Long.MAX_VALUE));
    }

    /** Any thread. */
    public ExportPins exportPins() {
        return exportPins;
    }

    /**
     * Looks something up between two entries, without a new one. Any thread that may wait for the entry that is being
     * applied; the next one waits for the look, so that must be short.
     */
    public <T> T read(Function<ShardMachine, T> question) {
        lock.lock();
        try {
            return question.apply(machine);
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #read}, but for a query over all queues, which runs in steps. */
    public <T> T search(Function<ShardMachine, QueueSearch<T>> question) {
        QueueSearch<T> search = read(question);
        inSteps(search::step);
        return search.found();
    }

    /**
     * Runs a task in steps, between which entries are applied.
     *
     * @param step returns whether another step is needed
     */
    public void inSteps(BooleanSupplier step) {
        while (read(now -> step.getAsBoolean())) {
            // Entries go on in between.
        }
    }

    /** Like {@link #read}, but for a query whose responses are effects. They are dropped unless this replica leads. */
    public void answer(BiConsumer<ShardMachine, Effects> question) {
        alone(() -> {
            question.accept(machine, effects);
            flush();
        });
    }

    private void alone(Runnable use) {
        lock.lock();
        try {
            use.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Hands over, once, what {@link ShardMachine#consumerWork} said since the last call, while this replica led. Any
     * thread.
     */
    public void takeConsumerWork(BiConsumer<Long, Integer> taker) {
        for (Long tenantId : consumerWork.keySet()) {
            Integer runs = consumerWork.remove(tenantId);
            if (runs != null) {
                taker.accept(tenantId, runs);
            }
        }
    }

    /** The same for {@link ShardMachine#selectorWork}. */
    public void takeSelectorWork(BiConsumer<Long, SelectorWork.Use> taker) {
        for (Long tenantId : selectorWork.keySet()) {
            SelectorWork.Use use = selectorWork.remove(tenantId);
            if (use != null) {
                taker.accept(tenantId, use);
            }
        }
    }

    /** The same for the time that the commands took. */
    public void takeApplyTimes(Consumer<ApplySample> taker) {
        timer.drain(taker);
    }

    /** What the tenant has here, as of the last entry. Any thread. */
    public TenantCounts counts(long tenantId) {
        return counts.getOrDefault(tenantId, TenantCounts.NONE);
    }

    /** Returns the tenants whose subscriptions wait for a selector scan. Safe for any thread. */
    public List<Long> selectorFilterTenants() {
        return selectorFilterTenants;
    }

    /** Raft term in which this replica leads, 0 while it does not. Any thread. */
    public long term() {
        return term;
    }

    /** Machine time from which on a TICK has something to do. Any thread. */
    public long nextDueMs() {
        return nextDueMs;
    }

    /** What the last STATE_HASH left here. Any thread. */
    public LoggedHash loggedHash() {
        return loggedHash;
    }

    /** Whether this replica was found to differ from the leader's state. Any thread. */
    public boolean diverged() {
        return diverged;
    }

    /** See {@code MoveQueries.noRelocationFromIndex}. Any thread. */
    public long fixedFrom() {
        return exportPins.pinsAny() ? 0 : fixedFrom;
    }

    /** See {@link ShardMachine#fanOuts}. Any thread. */
    public List<ShardCommand> fanOuts() {
        return fanOuts;
    }

    /** Behaviour in force. Any thread. */
    public int machineVersion() {
        return machineVersion;
    }

    /** How long it took to apply the last entry. Any thread. */
    public long lastApplyNs() {
        return lastApplyNs;
    }

    /** Entries applied and snapshots installed since the start. Any thread. */
    public long changeCount() {
        return changeCount;
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private void flush() {
        if (sink != null && effects != Effects.DROP) {
            sink.flush();
        }
    }

    private static void write(List<ByteBuffer> parts, Path file, WriteThrottle pace) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (ByteBuffer part : parts) {
                pace.await(part.remaining());
                while (part.hasRemaining()) {
                    channel.write(part);
                }
            }
            channel.force(true);
        }
    }
}
