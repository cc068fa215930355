package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.metrics.Events;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A machine behind the leader's {@link HeapGuard}, with one tenant, one group, a queue of each type and a producer. */
final class GuardedShard {
    static final long TENANT = 7;
    static final long GROUP = 1;
    static final long PRODUCER = 1;
    static final long WORK = 10;
    static final long TOPIC = 11;
    static final long STREAM = 12;
    static final long STATE = 13;
    static final long MQTT = 14;

    private static final long ORIGIN = new Origin(1, 1, 0).pack();

    final HeapAccount account = new HeapAccount(4 << 20);
    final ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT);
    final HeapGuard guard = new HeapGuard(account);
    /** Of the last command. */
    final List<Effect> effects = new ArrayList<>();
    /** Why the last refused command was refused. */
    @Nullable
    String refusal;

    /** Of the logged commands. */
    final Set<CommandType> types = EnumSet.noneOf(CommandType.class);
    /** False lets commands come in a burst, between two counts. */
    boolean counts = true;

    long nowMs = 1_000_000;

    private final ShardStats stats;
    private final ByteBuffer scratch = ByteBuffer.allocate(1 << 18);
    private long index;
    private long sequence = 1;

    GuardedShard(int version) {
        NodeStats node = new NodeStats(new RecordingMeters(), new OneName(), account);
        stats = new ShardStats(0, node, new DroppedMessages("shard-0", node, new Events(() -> 0)), group -> {});
        log(new RaiseVersionCommand(version).forShard());
        log(new DefineGroupCommand(1, GroupForm.WORK, "acme", "g").forGroup(TENANT, GROUP));
        define(WORK, Map.of());
        define(TOPIC, Map.of("form", "topic"));
        define(STREAM, Map.of("form", "stream"));
        define(STATE, Map.of("form", "state"));
        define(MQTT, Map.of("form", "topic", "keySyntax", "mqtt"));
        send(PRODUCER, new OpenProducerCommand("p", "key"));
    }

    void define(long id, Map<String, ?> options) {
        send(0, new DefineQueueCommand(index, id, 0, "q" + id, QueueOptions.DEFAULT.with(options)));
    }

    /** Takes the tenant just beyond its limit for that use, with all of its overdraft left. */
    void takeRoomOf(HeapUse use) {
        account.charge(TENANT, use, account.uncrowdedBytes() + 1 - count());
    }

    void publish(long queueId, ByteBuffer message, @Nullable TransactionParts parts, @Nullable Stamp stamp) {
        var section = new PublishCommand.Section(queueId, 1, message.remaining(), MessageFormat.flags(message, 0));
        send(PRODUCER, new PublishCommand(1, sequence++, true, List.of(section), List.of(), message, parts, stamp));
    }

    void transact(TransactionStep step) {
        send(2, new TransactCommand(step));
    }

    void send(long sender, Payload payload) {
        ShardCommand command = payload.from(TENANT, GROUP, ORIGIN, sender);
        String refused = guard.mustWait(command, machine.machineVersion()) ? HeapUse.SUBSCRIPTIONS.refusal() : null;
        if (command.type() == CommandType.PUBLISH) {
            refused = guard.refusal(command) == null ? guard.markRefusal(command) : guard.refusal(command);
        }
        if (refused != null) {
            refusal = refused;
            return;
        }
        Pending pending = new Pending(guard.limit(command, machine.machineVersion()), null);
        guard.admitted(pending);
        log(pending.command());
        guard.completed(pending);
        if (counts) {
            count();
        }
    }

    /** Sends a command as another shard or the admin API does. */
    void tell(Payload payload) {
        InternalHeapGuard internal = new InternalHeapGuard(account);
        ShardCommand command = payload.from(TENANT, GROUP, ORIGIN, 0);
        if (command.type() != CommandType.FORWARD) {
            log(internal.limit(command));
        } else if (internal.mustWait(command, machine.queues())) {
            refusal = HeapUse.BACKLOG.refusal();
        } else {
            log(command);
        }
        count();
    }

    void log(ShardCommand command) {
        assertThat(command.isSupportedIn(machine.machineVersion())).isTrue();
        types.add(command.type());
        ShardEntryWriter writer = new ShardEntryWriter(scratch.clear());
        assertThat(writer.tryAdd(command)).isTrue();
        effects.clear();
        machine.apply(++index, writer.finish(nowMs), (group, origin, effect) -> effects.add(effect));
        for (Effect effect : effects) {
            if (effect instanceof ShardEvent.Failed
                    || effect instanceof ShardEvent.Rejected && command.type() == CommandType.PUBLISH
                    || effect instanceof ShardEvent.Transacted step
                            && step.outcome().status() != StepOutcome.Status.DONE) {
                refusal = effect.toString();
            } else if (effect instanceof ShardEvent.Decided acked
                    && command.type() == CommandType.ACK_OFFSETS
                    && acked.response() != 0) {
                refusal = acked.response() == AckOffsetsCommand.Problem.NO_HEAP.bit() ? "no heap" : effect.toString();
            }
        }
    }

    /** Returns what the tenant is charged. */
    long count() {
        Runnable counted = guard.beginCount();
        for (boolean more = true; more; ) {
            more = stats.update(machine);
        }
        stats.takeConsumers();
        counted.run();
        return account.heldBytes(TENANT);
    }

    private static final class OneName implements TenantLookup {
        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "acme";
        }
    }
}
