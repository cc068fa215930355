package io.sluice.tenantmanager.service.change;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.Direct;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.check.PartitionPolicyCheck;
import io.sluice.tenantmanager.service.check.PolicyRouteCheck;
import io.sluice.tenantmanager.service.check.RejectingQueueCheck;
import io.sluice.tenantmanager.service.forecast.Consequences;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inuse.Assumption;
import io.sluice.tenantmanager.service.inuse.Removal;
import io.sluice.tenantmanager.service.inuse.Removals;
import io.sluice.tenantmanager.service.inuse.RoutingHarms;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.service.reconcile.SiblingDefinitions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ChangeOrder}s that change exchanges, bindings and policies, for the admin API and for AMQP clients.
 * Only the data shard of a queue group stores these, so the control log gets just an audit record. Safe for any thread.
 */
public final class RoutingChanges {
    private final ControlState state;
    private final DataShards shards;
    private final Consequences consequences;
    private final Removals removals;
    private final SiblingDefinitions definitions;

    RoutingChanges(
            ControlState state,
            DataShards shards,
            Consequences consequences,
            Removals removals,
            SiblingDefinitions definitions) {
        this.state = state;
        this.shards = shards;
        this.consequences = consequences;
        this.removals = removals;
        this.definitions = definitions;
    }

    /** Returns the order for a request over HTTP. */
    public ChangeOrder of(TenantRecord tenant, GroupRecord group, RoutingChange change) {
        return of(tenant, group, change, Assumption.NONE);
    }

    /** Returns the order for a request over HTTP, whose dry run treats the assumed changes as made. */
    public ChangeOrder of(TenantRecord tenant, GroupRecord group, RoutingChange change, Assumption assumed) {
        RoutingHarms harms = removals.ofRouting(new RoutingHarms.Subject(tenant, group, change, assumed));
        String invalid = invalid(group, change);
        return new Direct(
                // An invalid policy cannot be converted to JSON, so its audit record has no details.
                invalid == null
                        ? note(tenant.name(), group.name(), change)
                        : new Note(action(change), tenant.name(), ""),
                key -> RoutingAccess.denied(key, group.name(), change),
                requester -> invalid == null
                        ? PolicyRouteCheck.check(shards, group, change, requester)
                        : Future.succeededFuture(Optional.of(Refused.invalid("", invalid))),
                requester -> consequences.ofRouting(group, change, requester).compose(harms::corrected),
                requester -> {
                    RoutingGuard.Sender sender = onlyRepeats -> PartitionCalls.withTimeout(
                            group,
                            shards.changeRouting(
                                    group.shard(),
                                    ChangeRoutingCommand.of(change, onlyRepeats).forGroup(tenant.id(), group.id())));
                    String denial = deniedAnew(requester, group.name(), change);
                    return sender.sendUnless(denial)
                            .compose(answer ->
                                    syncPartitionPolicies(group, change).map(answer))
                            .map(answer -> denial != null && answer.refusal() == ErrorCode.FORBIDDEN
                                    ? DirectResult.of(new Refused(Reason.FORBIDDEN, "", denial))
                                    : made(answer))
                            .otherwise(failure -> DirectResult.of(requester.shardUnavailable(group, failure)));
                },
                invalid == null ? harms.removal() : Removal.nothing(tenant.name()));
    }

    /**
     * Copies a change of a policy to the queues' partitions other than 0. A partition that does not respond now gets
     * its policy later from {@code PartitionUpkeep}.
     */
    private Future<Void> syncPartitionPolicies(GroupRecord group, RoutingChange change) {
        return change.feature() == FormatFeature.POLICIES
                ? PartitionCalls.withTimeout(group, definitions.syncPolicies(group.id(), false))
                        .otherwiseEmpty()
                : Future.succeededFuture();
    }

    /**
     * Returns the order for a client's change, whose command the client's gateway sends.
     *
     * @param onResponse receives the shard's response
     */
    public ChangeOrder ofClient(
            String tenant,
            String group,
            RoutingChange change,
            RoutingGuard.Sender sender,
            Consumer<RoutingGuard.Answer> onResponse) {
        return new Direct(
                note(tenant, group, change),
                key -> RoutingAccess.denied(key, group, change),
                null,
                null,
                requester -> sender.sendUnless(deniedAnew(requester, group, change))
                        .onSuccess(onResponse::accept)
                        .map(answer -> answer.changed() && isAudited(tenant, group, change)
                                ? DirectResult.CHANGED
                                : DirectResult.UNRECORDED));
    }

    private static @Nullable String deniedAnew(Requester requester, String group, RoutingChange change) {
        Principal key = requester.key();
        return key == null ? null : RoutingAccess.deniedAnew(key, group, change);
    }

    /**
     * Returns whether a client's change gets an audit record. It does unless it concerns a temporary exchange or queue.
     * Until the cluster enables {@link FormatFeature#GUARDED_CHANGES}, no change gets one, because the shards cannot
     * distinguish a change from the declarations that clients repeat at each startup.
     */
    private boolean isAudited(String tenantName, String group, RoutingChange change) {
        TenantRecord tenant = state.tenant(tenantName);
        if (tenant == null || !state.has(FormatFeature.GUARDED_CHANGES)) {
            return false;
        } else if (change instanceof RoutingChange.DeclareExchange declare) {
            return declare.exchange().durable() && !declare.exchange().autoDelete();
        }
        BindingSpec binding = bindingOf(change);
        return binding == null
                || binding.toExchange()
                || !tenant.parts(group, MappedNames.queue(binding.destination()))
                        .isEmpty();
    }

    private static @Nullable BindingSpec bindingOf(RoutingChange change) {
        if (change instanceof RoutingChange.Bind bind) {
            return bind.binding();
        }
        return change instanceof RoutingChange.Unbind unbind ? unbind.binding() : null;
    }

    private @Nullable String invalid(GroupRecord group, RoutingChange change) {
        if (!state.has(change.feature())) {
            return "this change needs format version " + change.feature().since() + ": " + FormatVersion.REMEDY;
        }
        if (!(change instanceof RoutingChange.PutPolicy put)) {
            return change.problem();
        }
        if (ShardNumbers.isMemoryShard(group.shard())) {
            return "group '" + group.name()
                    + "' is in memory, and would lose its policies: set the options of its queues";
        }
        if (group.isSibling() && state.has(FormatFeature.PARTITION_POLICIES)) {
            return "'" + group.name() + "' addresses a partition, which follows the policies of its queue: name group '"
                    + Partitions.home(group.name()) + "'";
        }
        String problem = change.problem();
        problem = problem == null ? PartitionPolicyCheck.problem(state, group, put.policy()) : problem;
        return problem == null ? RejectingQueueCheck.problem(group, put.policy()) : problem;
    }

    private static DirectResult made(RoutingGuard.Answer answer) {
        ErrorCode refusal = answer.refusal();
        if (refusal == null) {
            return answer.changed() ? DirectResult.CHANGED : DirectResult.UNRECORDED;
        }
        Reason reason = switch (refusal) {
            case NOT_FOUND -> Reason.NOT_FOUND;
            case CONFLICT -> Reason.CONFLICT;
            case QUOTA_EXCEEDED -> Reason.QUOTA_EXCEEDED;
            default -> Reason.INVALID;
        };
        return DirectResult.of(new Refused(reason, "", answer.message()));
    }

    /** Returns the name of the change in the audit log and in the responses of the admin API. */
    public static String action(RoutingChange change) {
        if (change instanceof RoutingChange.PutPolicy) {
            return "put policy";
        } else if (change instanceof RoutingChange.DeletePolicy) {
            return "delete policy";
        } else if (change instanceof RoutingChange.DeleteExchange) {
            return "delete exchange";
        } else if (change instanceof RoutingChange.Bind) {
            return "bind";
        }
        return change instanceof RoutingChange.Unbind ? "unbind" : "declare exchange";
    }

    /** Returns the audit record. It omits the arguments, because those of a binding can contain a tenant's data. */
    private static Note note(String tenant, String group, RoutingChange change) {
        JsonObject details = RoutingViews.of(change);
        details.remove("arguments");
        return new Note(action(change), tenant + ":" + group, details.encode());
    }
}
