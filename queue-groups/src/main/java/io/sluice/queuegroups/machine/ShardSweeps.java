package io.sluice.queuegroups.machine;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.ExpirySettings;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.QueueWalk;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that concern every queue of the shard: GATEWAY_LOST, GATEWAY_SILENT and SET_LIMITS.
 *
 * <p>Each such command starts a <em>sweep</em> over the queues. The command runs the first step, and ticks run the
 * rest. So in a large shard, the command reaches most queues only after later commands. A sweep skips held, quarantined
 * and deleted groups and soft-deleted queues, and does not return to them; see {@link ExpirySettings}.
 */
final class ShardSweeps {
    /** The number of unsettled runs that count as one unit of work in a {@link QueueWalk}. */
    private static final int RUNS_PER_UNIT = 4;

    /** This and the following constants name the cause of a sweep in a snapshot. */
    private static final int LIMITS = 0;

    private static final int LOSS = 1;
    private static final int SILENCE = 2;

    private final ShardContext shardContext;
    private final Groups groups;
    private final GroupCommands commands;
    private final ArrayDeque<Sweep> unfinished = new ArrayDeque<>();

    ShardSweeps(ShardContext shardContext, Groups groups, GroupCommands commands) {
        this.shardContext = shardContext;
        this.groups = groups;
        this.commands = commands;
    }

    /**
     * Starts a sweep that closes the gateway's producers, detaches its session states, removes its waiting pull
     * receives, and detaches or removes its consumers.
     */
    void loseGateway(GatewayLostCommand lost) {
        step(new Sweep(lost, new QueueWalk()));
    }

    /** Starts a sweep that pauses or resumes the node's waiting pull receives. It replaces an unfinished one. */
    void pauseOrResume(GatewaySilentCommand silent) {
        unfinished.removeIf(each -> each.cause instanceof GatewaySilentCommand older && older.node() == silent.node());
        step(new Sweep(silent, new QueueWalk()));
    }

    /**
     * Starts a sweep that dispatches each subscription with unsettled runs, which an earlier limit may have blocked. It
     * also applies the limits on expiry to the existing session states and subscriptions.
     */
    void limitsChanged() {
        step(new Sweep(null, new QueueWalk()));
    }

    boolean isDue() {
        return !unfinished.isEmpty();
    }

    /** Runs one step of one sweep. Several unfinished sweeps take their steps in rotation. */
    void tick() {
        if (isDue()) {
            step(unfinished.removeFirst());
        }
    }

    private void step(Sweep sweep) {
        if (sweep.walk.step(groups, sweep)) {
            unfinished.addLast(sweep);
        }
    }

    void write(StateWriter out) {
        out.varint(unfinished.size());
        for (Sweep sweep : unfinished) {
            if (sweep.cause instanceof GatewayLostCommand lost) {
                out.u8(LOSS);
                out.i32(lost.node());
                out.i32(lost.boot());
                out.i64(lost.graceMs());
            } else if (sweep.cause instanceof GatewaySilentCommand silent) {
                out.u8(SILENCE);
                out.i32(silent.node());
                out.i32(silent.firstBoot());
                out.bool(silent.silent());
            } else {
                out.u8(LIMITS);
            }
            sweep.walk.write(out);
        }
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            Payload cause = switch (in.u8()) {
                case LOSS -> new GatewayLostCommand(in.i32(), in.i32(), in.i64());
                case SILENCE -> new GatewaySilentCommand(in.i32(), in.i32(), in.bool());
                default -> null;
            };
            unfinished.addLast(new Sweep(cause, QueueWalk.read(in)));
        }
    }

    /** One unfinished pass over the shard's groups and queues. */
    private final class Sweep implements QueueWalk.Visitor {
        /** The command about a gateway. It is null after a change of limits, where queues are only dispatched. */
        private final @Nullable Payload cause;

        private final QueueWalk walk;

        Sweep(@Nullable Payload cause, QueueWalk walk) {
            this.cause = cause;
            this.walk = walk;
        }

        private boolean isLost(ClientKey client) {
            return cause instanceof GatewayLostCommand lost && client.isOfGateway(lost.node(), lost.boot());
        }

        private boolean changesExpiry() {
            return cause == null && shardContext.has(FormatFeature.CLIENT_EXPIRY);
        }

        @Override
        public int group(GroupMachine group) {
            int clients = group.producerCount() + group.sessionStates().size();
            if (!group.isStopped() && changesExpiry()) {
                // The change also finds the group's new due time.
                commands.change(group, group.sessionStates()::applyExpiryLimits);
                return 1 + clients;
            }
            if (group.isStopped() || clients == 0 || cause instanceof GatewaySilentCommand) {
                return 0;
            }
            commands.change(group, () -> {
                group.loseProducers(this::isLost);
                group.sessionStates().detachLost(this::isLost);
            });
            return clients;
        }

        @Override
        public int queue(GroupMachine group, Queue queue) {
            boolean isFrozen = group.isStopped()
                    || group.queues().softDeleted().isFrozen(queue.definition().queueId());
            return isFrozen ? 0 : applyDefaultExpiry(group, queue) + changeSubscriptions(group, queue);
        }

        private int applyDefaultExpiry(GroupMachine group, Queue queue) {
            NamedSubscriptions named =
                    changesExpiry() && shardContext.limits().expiry().subscriptionMs() > 0
                            ? queue.namedSubscriptions()
                            : null;
            if (named == null) {
                return 0;
            }
            commands.change(group, () -> ExpirySettings.applyTo(group, queue));
            return named.topicSubscriptions().weightedCount();
        }

        private int changeSubscriptions(GroupMachine group, Queue queue) {
            List<Subscription> affected =
                    queue.subscriptions().stream().filter(this::isAffected).toList();
            if (affected.isEmpty()) {
                return 0;
            }
            if (cause instanceof GatewaySilentCommand silent) {
                return changePulls(group, queue, affected, silent);
            }
            int units = affected.stream()
                    .mapToInt(each -> 1 + each.subscribers().size() + each.unsettledRuns() / RUNS_PER_UNIT)
                    .sum();
            long graceMs = cause instanceof GatewayLostCommand lost ? lost.graceMs() : 0;
            commands.change(
                    group, () -> affected.forEach(each -> group.loseConsumers(queue, each, this::isLost, graceMs)));
            return units;
        }

        private int changePulls(
                GroupMachine group, Queue queue, List<Subscription> affected, GatewaySilentCommand silent) {
            List<Pulls> pulls = affected.stream()
                    .map(each -> Objects.requireNonNull(each.pulls()))
                    .toList();
            int units = pulls.stream().mapToInt(Pulls::waitingCount).sum();
            commands.change(
                    group,
                    () -> pulls.forEach(each -> {
                        group.queues().scheduler().touch(queue, each.subscription());
                        each.pauseOrResume(silent);
                    }));
            return units;
        }

        private boolean isAffected(Subscription subscription) {
            if (cause instanceof GatewaySilentCommand silent) {
                Pulls pulls = subscription.pulls();
                return pulls != null && pulls.isAffectedBy(silent);
            }
            return cause == null
                    ? subscription.unsettledRuns() > 0
                    : subscription.pulls() != null
                            || subscription.subscribers().stream().anyMatch(subscriber -> isLost(subscriber.client()));
        }
    }
}
