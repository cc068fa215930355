package io.sluice.gateway.testkit;

import io.sluice.log.api.LogReader;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.shard.dispatch.BodyReaders;
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.read.ReadHost;
import io.sluice.queuegroups.shard.read.StreamReads;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The real reads of a shard over an {@link InlineMachine}, with faults on request. */
public final class InlineReads implements ReadHost {
    /** Entries that the log has released. */
    public final Set<Long> released = new HashSet<>();
    /** Shards whose requests time out. */
    public final Set<Integer> silentShards = new HashSet<>();
    /** Sees each request before its shard does. */
    public Consumer<StreamRead> beforeEach = read -> {};
    /** Whether the replica still answers, but can commit nothing. */
    public boolean deposed;

    public long chargedBytes;
    private final InlineMachine machine;
    private final ManualLoop time;
    private final StreamReads reads;
    private final PeekReader peeks;

    InlineReads(InlineMachine machine, ManualLoop time) {
        this.machine = machine;
        this.time = time;
        LogReader log = new LogReader() {
            @Override
            public @Nullable ByteBuffer cached(long index) {
                return released.contains(index) ? null : machine.entry(index);
            }

            @Override
            public @Nullable ByteBuffer read(long index) {
                return cached(index);
            }
        };
        BodyReaders readers = new BodyReaders(0, new HeavyTenants(new Contention(time::nowNs)));
        StoredMessageReader messages = new StoredMessageReader(new LoggedMessages(log, tenantId -> null), readers);
        this.reads = new StreamReads(this, messages);
        this.peeks = new PeekReader(messages);
    }

    Future<PeekedMessages> peek(Peek peek) {
        return peeks.read(peek, Objects.requireNonNullElse(machine().queues().peek(peek), List.of()));
    }

    /** All shards share the machine, so each gets readers of its own. */
    Future<StreamPage> answer(int shard, StreamRead read) {
        beforeEach.accept(read);
        if (silentShards.contains(shard)) {
            return Future.future(reply -> time.after(3_000, () -> reply.fail("timed out")));
        }
        return reads.answer(new StreamRead(
                read.kind(), read.tenantId(), shard, read.reader(), read.minBytes(), read.waitMs(), read.cursors()));
    }

    public ShardMachine machine() {
        return machine.state();
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public Future<Void> withMachine(Consumer<ShardMachine> task) {
        task.accept(machine());
        return Future.future(done -> time.execute(done::complete));
    }

    @Override
    public Future<Void> commit() {
        if (deposed) {
            return Future.failedFuture("no majority");
        }
        machine.define(new TickCommand().forShard());
        return Future.succeededFuture();
    }

    @Override
    public void execute(Runnable task) {
        time.execute(task);
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        Promise<Void> due = Promise.promise();
        due.future().onSuccess(now -> task.run());
        time.after(delayMs, due::tryComplete);
        return () -> due.tryFail("cancelled");
    }

    @Override
    public long nowMs() {
        return time.nowNs() / 1_000_000;
    }

    @Override
    public void charge(long tenantId, long bytes) {
        chargedBytes += bytes;
    }

    @Override
    public void unreadable(Throwable failure) {
        throw new AssertionError(failure);
    }
}
