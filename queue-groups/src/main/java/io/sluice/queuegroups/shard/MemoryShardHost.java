package io.sluice.queuegroups.shard;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.vertx.core.Context;
import io.vertx.core.eventbus.Message;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link MemoryShard} of a shard while this replica leads, from the moment that a group needs it.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class MemoryShardHost {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryShardHost.class);
    static final String NO_LEADER = "this node is not the leader of the queue group's shard; retry";

    private final ShardReplica home;
    private final NodeParts node;
    private final Context context;
    private final Context deployer;
    private final int shard;
    private final EventOutbox refusals;
    private final AtomicLong heldBytes = new AtomicLong();
    private @Nullable MemoryShard memoryShard;
    private long lookedTerm;
    private boolean closed;

    MemoryShardHost(ShardReplica home, NodeParts node, Context context, Context deployer) {
        this.home = home;
        this.node = node;
        this.context = context;
        this.deployer = deployer;
        this.shard = ShardNumbers.memoryShard(home.shard());
        this.refusals = new EventOutbox(
                context.owner().eventBus(), shard, () -> 0, FormatFeature.MEMORY_GROUPS::since, () -> Sharing.UNKNOWN);
        node.env()
                .meters()
                .gauge(
                        "sluice_shard_memory_bytes",
                        "Heap for the messages of in-memory queue groups",
                        heldBytes::get,
                        "shard",
                        Integer.toString(home.shard()));
    }

    String address() {
        return BusRouter.shardAddress(shard, node.env().node().id());
    }

    /** Takes a bus message for the memory shard. */
    void received(Message<Object> message) {
        if (message.body() instanceof ShardAsk.Asking asking
                && asking.query() instanceof UsagePage.Query query
                && current() == null) {
            // Every node asks this regularly, which must not start a memory shard.
            message.reply(UsagePage.empty(query), BusCodecs.forAnswer(ShardQuestion.USAGE));
            return;
        }
        // The machine learns late that it was replaced if its apply thread hangs, but the log knows at once. The memory
        // shard stays until the term ends, because a leader that was only muted may continue.
        MemoryShard serving = home.log().isLeader() ? started() : null;
        if (serving != null) {
            serving.received(message);
        } else if (message.body() instanceof CommandBatch batch) {
            for (ShardCommand command : batch.commands()) {
                refusals.add(
                        batch.origin(),
                        new ShardEvent.Failed(command.sender(), command.type(), ErrorCode.UNAVAILABLE, NO_LEADER));
            }
            refusals.flush();
        } else if (message.body() instanceof ShardAsk) {
            message.fail(ErrorCode.UNAVAILABLE.wire(), NO_LEADER);
        }
    }

    /** Sees a bus message for the shard itself. A gateway's keep-alive counts for both. */
    void observe(Message<Object> message) {
        if (message.body() instanceof LoopReport report && report.asks().isEmpty()) {
            ifRunning(running -> running.received(message));
        }
    }

    /**
     * Runs the task if the memory shard runs. A new leader starts it here if it has groups, so that their clients hear
     * of it.
     */
    void ifRunning(Consumer<MemoryShard> task) {
        long term = home.machine().term();
        boolean needed = term != 0
                && term != lookedTerm
                && !node.env().tenants().groupsIn(shard).isEmpty();
        lookedTerm = term;
        MemoryShard running = needed ? started() : current();
        if (running != null) {
            task.accept(running);
        }
        heldBytes.set(running == null ? 0 : running.heldBytes());
    }

    private @Nullable MemoryShard started() {
        long term = home.machine().term();
        if (current() == null && term != 0 && !closed) {
            memoryShard = new MemoryShard(home, term, node, context, deployer);
        }
        return memoryShard;
    }

    private @Nullable MemoryShard current() {
        if (memoryShard != null && !memoryShard.leads()) {
            drop();
        }
        return memoryShard;
    }

    private void drop() {
        if (memoryShard != null) {
            LOG.info(
                    "this node is no longer the leader of shard {}: its"
                            + " in-memory queue groups lose their messages",
                    home.shard());
            memoryShard.close();
            memoryShard = null;
            heldBytes.set(0);
        }
    }

    void close() {
        closed = true;
        drop();
    }
}
