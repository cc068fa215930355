package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.EncryptionCommand;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.command.RecordUsage;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.rules.ChangeSet;
import io.sluice.tenantmanager.control.rules.ClusterRules;
import io.sluice.tenantmanager.control.rules.Confirmations;
import io.sluice.tenantmanager.control.rules.EncryptionRules;
import io.sluice.tenantmanager.control.rules.GroupRules;
import io.sluice.tenantmanager.control.rules.IdentityRules;
import io.sluice.tenantmanager.control.rules.ImportRules;
import io.sluice.tenantmanager.control.rules.KeptKeyRules;
import io.sluice.tenantmanager.control.rules.KeyRules;
import io.sluice.tenantmanager.control.rules.LimitRuleChanges;
import io.sluice.tenantmanager.control.rules.MoveRules;
import io.sluice.tenantmanager.control.rules.NodeRules;
import io.sluice.tenantmanager.control.rules.OffboardingRules;
import io.sluice.tenantmanager.control.rules.PlacementSteps;
import io.sluice.tenantmanager.control.rules.RebalanceRules;
import io.sluice.tenantmanager.control.rules.ShardRoleRules;
import io.sluice.tenantmanager.control.rules.ShareRules;
import io.sluice.tenantmanager.control.rules.ShareUpkeep;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.rules.TenantRules;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ClientMade;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The deterministic state machine of the <em>control shard</em>, the Raft log that stores tenants, API keys, queue
 * definitions and the cluster's nodes. It applies each entry of that log to the {@link ControlState}. The same entries
 * must give the same state and results on every replica, so it uses no clock, no randomness and no IO.
 *
 * <p>The classes in the package {@code rules} validate a command and collect its effects in a {@link ChangeSet}, which
 * is committed only if the whole command is accepted. A refused command therefore leaves only an audit record. Audit
 * records contain the texts of refusals and changes, so those texts are replicated state.
 *
 * <p><i>Confined to:</i> {@link #apply} runs on the apply thread; {@link #preview} may run on any thread.
 */
public final class ControlMachine {
    private final ControlState state;

    public ControlMachine(ControlState state) {
        this.state = state;
    }

    /**
     * The outcome of an entry.
     *
     * @param tenants the names of the tenants that it has changed
     */
    public record Applied(ControlResult result, List<String> tenants) {}

    /** Applies the entry at that log index. */
    public Applied apply(long index, ControlEntry entry) {
        state.advance(index, entry.timeMs());
        Applied applied = perform(index, entry);
        PlacementSteps.advance(state);
        return applied;
    }

    private Applied perform(long index, ControlEntry entry) {
        if (entry.command() instanceof RecordBackup backup) {
            state.lastBackup(backup);
            state.record(entry, backup.id(), "done");
            return recorded(index);
        }
        if (entry.command() instanceof RecordUsage usage) {
            state.usage().add(usage, index, state.timeMs());
            return recorded(index);
        }
        if (entry.command() instanceof Restore restore) {
            return restore.apply(state, index);
        }
        if (entry.command() instanceof ControlCommand.ConfirmTasks confirm) {
            Confirmations.Outcome outcome = Confirmations.apply(state, confirm.tasks());
            return new Applied(
                    new Done(/* created= */ false, null, List.of(), outcome.newTasks(), index), outcome.tenants());
        }
        ChangeSet pending = new ChangeSet(state, index, state.counters().timeMs(), entry.who());
        Refused refused = decide(pending, entry.command(), entry.clientMade());
        if (refused != null) {
            state.record(entry, "", refused.reason() + ": " + refused.message());
            return new Applied(refused, List.of());
        }
        Done done = pending.done();
        pending.commit();
        boolean unchanged = done.changes().isEmpty() && !entry.command().isExternalAction();
        if (!unchanged || !isRoutine(entry.command())) {
            String what = entry.command() instanceof ControlCommand.Note note ? note.details() : summary(done);
            state.record(entry, what, unchanged ? "unchanged" : "done");
        }
        for (ControlCommand.Note notice : pending.notices) {
            // A notice goes into another tenant's audit records, so it omits the requester's API key and IP address.
            state.record(new ControlEntry(entry.timeMs(), AuditRecord.NODES, "", "", notice), notice.details(), "done");
        }
        pending.afterAudit.forEach(Runnable::run);
        return new Applied(done, touched(pending));
    }

    private static Applied recorded(long index) {
        return new Applied(new Done(/* created= */ false, null, List.of(), List.of(), index), List.of());
    }

    /**
     * Returns a refusal if some node's release could not read the command, and null if the command may be appended to
     * the control log.
     */
    public @Nullable Refused refuseNewer(ControlCommand command) {
        return ClusterRules.refuseNewer(command.since(), state.cluster());
    }

    /** Returns the result that the command would have now. Changes nothing. */
    public ControlResult preview(ControlCommand command) {
        return preview(command, null, "");
    }

    /**
     * Like {@link #preview(ControlCommand)}, and also checks the quotas that count temporary queues and clients'
     * subscriptions.
     */
    public ControlResult preview(ControlCommand command, @Nullable ClientMade clientMade, String who) {
        return preview(command, clientMade, who, Set.of());
    }

    /** Previews a command as if the stream offers and links in {@link ChangeSet#unshared} had been removed. */
    public ControlResult preview(
            ControlCommand command, @Nullable ClientMade clientMade, String who, Set<String> unshared) {
        Refused newer = refuseNewer(command);
        if (newer != null) {
            return newer;
        }
        ChangeSet pending = new ChangeSet(state, 0, state.counters().timeMs(), who);
        pending.unshared = unshared;
        Refused refused = decide(pending, command, clientMade);
        return refused != null ? refused : pending.done();
    }

    private static @Nullable Refused decide(
            ChangeSet pending, ControlCommand command, @Nullable ClientMade clientMade) {
        if (command instanceof LimitCommand limits) {
            return LimitRuleChanges.decide(pending, limits);
        } else if (command instanceof ShareCommand share) {
            return ShareRules.decide(pending, share);
        }
        Refused refused = decideTenant(pending, command);
        if (refused == null && clientMade != null && pending.tenant != null && !pending.passesQuotas(command)) {
            refused = clientMade.check(pending.state(), pending.tenant);
        }
        refused = refused != null ? refused : ShareUpkeep.check(pending);
        return refused != null ? refused : LimitRuleChanges.follow(pending, command);
    }

    private static @Nullable Refused decideTenant(ChangeSet pending, ControlCommand command) {
        if (command instanceof ControlCommand.PutTenant put) {
            return TenantRules.put(pending, put);
        } else if (command instanceof ControlCommand.SuspendTenant suspend) {
            return TenantRules.suspend(pending, suspend);
        } else if (command instanceof ControlCommand.DeleteTenant delete) {
            return TenantRules.delete(pending, delete);
        } else if (command instanceof ControlCommand.AddKey add) {
            return KeyRules.add(pending, add);
        } else if (command instanceof ControlCommand.AddDeviceKeys add) {
            return KeyRules.addDevices(pending, add);
        } else if (command instanceof ControlCommand.RevokeKey revoke) {
            return KeyRules.revoke(pending, revoke);
        } else if (command instanceof ControlCommand.ExpireKey expire) {
            return KeyRules.expire(pending, expire);
        } else if (command instanceof KeptKeyCommand kept) {
            return KeptKeyRules.decide(pending, kept);
        } else if (command instanceof ControlCommand.RotateKey rotate) {
            return KeyRules.rotate(pending, rotate);
        } else if (command instanceof ControlCommand.EndSecret end) {
            return KeyRules.endSecret(pending, end);
        } else if (command instanceof ControlCommand.SealSecret seal) {
            return KeyRules.seal(pending, seal);
        } else if (command instanceof ControlCommand.PutPlan plan) {
            return TenantRules.putPlan(pending, plan);
        } else if (command instanceof IdentityCommand identity) {
            return IdentityRules.decide(pending, identity);
        }
        return decideDefinition(pending, command);
    }

    private static @Nullable Refused decideDefinition(ChangeSet pending, ControlCommand command) {
        if (command instanceof ControlCommand.PutGroup put) {
            return GroupRules.put(pending, put);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return GroupRules.delete(pending, delete);
        } else if (command instanceof ControlCommand.PutQueue put) {
            return GroupRules.putQueue(pending, put);
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return GroupRules.deleteQueue(pending, delete);
        } else if (command instanceof SoftDeleteCommand keeping) {
            return SoftDeleteRules.decide(pending, keeping);
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return GroupRules.purge(pending, purge);
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return GroupRules.dropSubscription(pending, drop);
        } else if (command instanceof ControlCommand.MoveGroup move) {
            return MoveRules.move(pending, move);
        } else if (command instanceof ImportStep step) {
            return ImportRules.decide(pending, step);
        } else if (command instanceof ControlCommand.CallOffMove callOff) {
            return MoveRules.callOff(pending, callOff);
        } else if (command instanceof OffboardingCommand offboarding) {
            return OffboardingRules.decide(pending, offboarding);
        }
        return decideNodes(pending, command);
    }

    private static @Nullable Refused decideNodes(ChangeSet pending, ControlCommand command) {
        if (command instanceof NodeCommand.EnterNode enter) {
            return ClusterRules.enter(pending, enter);
        } else if (command instanceof NodeCommand.AddNode add) {
            return NodeRules.add(pending, add);
        } else if (command instanceof NodeCommand.RemoveNode remove) {
            return NodeRules.remove(pending, remove);
        } else if (command instanceof NodeCommand.AddShard add) {
            return NodeRules.addShard(pending, add);
        } else if (command instanceof NodeCommand.SettleLog settle) {
            return NodeRules.settle(pending, settle);
        } else if (command instanceof NodeCommand.PlaceReplicas place) {
            return NodeRules.place(pending, place.plan());
        } else if (command instanceof NodeCommand.RevokeCertificate revoke) {
            return NodeRules.revoke(pending, revoke.fingerprint());
        } else if (command instanceof PlacementCommand.Rebalance rebalance) {
            return RebalanceRules.begin(pending, rebalance);
        } else if (command instanceof PlacementCommand.PlaceTenant place) {
            return ShardRoleRules.place(pending, place);
        } else if (command instanceof PlacementCommand.SetShardRole set) {
            return ShardRoleRules.setRole(pending, set);
        } else if (command instanceof EncryptionCommand encryption) {
            return EncryptionRules.decide(pending, encryption);
        } else if (command instanceof ControlCommand.Note || command instanceof RecordBackup) {
            return null;
        }
        throw new IllegalStateException("no rule for " + command.getClass());
    }

    private List<String> touched(ChangeSet pending) {
        Set<String> names = new LinkedHashSet<>();
        if (pending.removed != null) {
            names.add(pending.removed.name());
        }
        if (pending.tenant != null) {
            names.add(pending.tenant.name());
        }
        Plan plan = pending.plan;
        if (plan != null) {
            for (TenantRecord tenant : state.tenants().values()) {
                if (tenant.plan().equals(plan.name())) {
                    names.add(tenant.name());
                }
            }
        }
        return new ArrayList<>(names);
    }

    /**
     * Returns whether nodes or programs repeat this command by themselves. It is then audited only if it changes
     * something.
     */
    private static boolean isRoutine(ControlCommand command) {
        return command instanceof NodeCommand.EnterNode
                || command instanceof ImportStep.ImportKeys
                || command instanceof ImportStep.CancelImport
                || command instanceof ControlCommand.SealSecret
                || command instanceof LimitCommand.ExpireRules
                || command instanceof EncryptionCommand.WrapKeys
                || command instanceof OffboardingCommand.SealKeptSecret
                || command instanceof ControlCommand.ExpireKey
                // Kafka's MirrorMaker sets the configs of every topic at intervals.
                || (command instanceof ControlCommand.PutQueue put && put.ifVersion() != null);
    }

    private static String summary(Done done) {
        return done.changes().stream()
                .limit(20)
                .map(change -> change.op() + " " + change.what()
                        + (change.op().equals("update") ? " " + change.from() + " → " + change.to() : ""))
                .collect(Collectors.joining(", "));
    }
}
