package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.admission.Usage;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.KeyUseList;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.SearchStep;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The entry point of the checks by which {@code --safe} protects whatever is in use. For a command of the control log,
 * it builds a {@link Removal}. That is a search for clients of the queues, subscriptions, routes and logins that the
 * command removes, and for clients that its new limits and options would harm. Safe for any thread.
 */
public final class Removals {
    private final ControlService control;
    private final ShardUseSearch shards;
    private final KeyUseList keys;
    private final QueueHarms queues;
    private final LimitHarms limits;

    /** @param usage returns the present use of the tenant with that id */
    public Removals(ShardUseSearch shards, KeyUseList keys, Samples samples, LongFunction<Usage> usage) {
        this.control = shards.control();
        this.shards = shards;
        this.keys = keys;
        this.queues = new QueueHarms(control, shards, samples);
        this.limits = new LimitHarms(control, shards, samples, usage, keys);
    }

    public ShardUseSearch search() {
        return shards;
    }

    public RoutingHarms ofRouting(RoutingHarms.Subject subject) {
        return new RoutingHarms(queues, subject);
    }

    /**
     * Returns what the command removes from clients.
     *
     * @param result the result of the command's preview
     */
    public Removal of(ControlCommand command, ControlResult result, Assumption assumed) {
        if (command instanceof ControlCommand.PutPlan put) {
            return new Removal("", "", requester -> limits.ofPlan(put));
        }
        String name = command.target().split(":", 2)[0];
        TenantRecord tenant = control.state().tenant(name);
        if (tenant == null || !(result instanceof ControlResult.Done done)) {
            return Removal.nothing(name);
        } else if (command instanceof ShareCommand share) {
            return sharesOf(tenant).of(share, done);
        } else if (command instanceof ControlCommand.DeleteTenant
                || command instanceof OffboardingCommand.RetireTenant) {
            return ofTenant(tenant);
        } else if (command instanceof SoftDeleteCommand.RetireItem retire) {
            return retire.queue().isEmpty()
                    ? ofGroup(tenant, retire.group())
                    : ofQueue(tenant, retire.group(), retire.queue(), /* deletes= */ true);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return ofGroup(tenant, delete.group());
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return ofQueue(tenant, delete.group(), delete.queue(), /* deletes= */ true);
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return ofQueue(tenant, purge.group(), purge.queue(), /* deletes= */ false);
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return ofSubscription(tenant, drop.group(), drop.queue(), drop.subscription());
        } else if (command instanceof SoftDeleteCommand.RetireSubscription retire) {
            return of(retire.forGood(), result, assumed);
        } else if (command instanceof IdentityCommand.PutTrust put) {
            ClientTrust before = control.state().identities().trustOf(name);
            List<AccessLoss> losses = AccessLoss.ofLogins(tenant, before, put.trust());
            return new Removal(name, "", requester -> ofAccess(tenant, losses, requester));
        } else if (command instanceof OffboardingCommand.ProtectTenant protect && !protect.on()) {
            return warning(tenant, done, "protected", "the tenant can then be deleted");
        } else if (command instanceof PlacementCommand.PlaceTenant
                && !tenant.groups().isEmpty()) {
            return warning(tenant, done, "placement", "its groups pause while they move, and get other neighbours");
        }
        TenantRecord after = done.tenant();
        return after == null || after.id() != tenant.id()
                ? Removal.nothing(name)
                : ofDefinition(tenant, after, done, assumed);
    }

    private static Removal warning(TenantRecord tenant, ControlResult.Done done, String field, String reason) {
        HarmVerdict verdict = done.changes().isEmpty() ? HarmVerdict.HARMLESS : HarmVerdict.warning(reason);
        HarmRule rule = HarmTable.of(HarmRule.Scope.TENANT, field);
        return new Removal(
                tenant.name(),
                "",
                requester -> Future.succeededFuture(verdict.findings("", "the change of " + field, rule)));
    }

    private static Removal removal(TenantRecord tenant, String item, Function<String, SearchStep> step) {
        return new Removal(tenant.name(), item, requester -> step.apply(item).get());
    }

    private ShareUses sharesOf(TenantRecord tenant) {
        return new ShareUses(control.state().shares(), tenant);
    }

    private Removal ofTenant(TenantRecord tenant) {
        String item = ItemNames.of("tenant", tenant.name());
        String subject = "tenant " + tenant.name();
        List<AccessLoss> losses = new ArrayList<>();
        tenant.keyTable()
                .withoutDevices()
                .forEach(key -> losses.add(AccessLoss.of(key, item, "key " + key.name() + " of " + subject)));
        AccessLoss.ofLogins(tenant, control.state().identities().trustOf(tenant.name()), ClientTrust.NONE)
                .forEach(loss -> losses.add(
                        new AccessLoss(item, loss.keyName() + " of " + subject, loss.keyName(), loss.createdMs())));
        return new Removal(
                tenant.name(),
                item,
                requester -> ShardUseSearch.firstOf(List.of(
                                sharesOf(tenant).ofDeletion(item, subject, any -> true),
                                shards.ofGroups(tenant, tenant.groups().values(), subject, item),
                                () -> ofAccess(tenant, losses, requester)
                                        .map(uses -> uses.stream().limit(1).toList())))
                        .get());
    }

    private Removal ofGroup(TenantRecord tenant, String group) {
        return removal(
                tenant,
                ItemNames.group(tenant.name(), group),
                item -> ShardUseSearch.firstOf(List.of(
                        sharesOf(tenant)
                                .ofDeletion(
                                        item,
                                        "group " + group,
                                        shared -> shared.group().equals(group)),
                        shards.ofGroups(tenant, tenant.withSiblings(group), "group " + group, item))));
    }

    private Removal ofQueue(TenantRecord tenant, String group, String queue, boolean deletes) {
        List<QueuePart> parts = tenant.parts(group, queue);
        return parts.isEmpty()
                ? Removal.nothing(tenant.name())
                : removal(tenant, ItemNames.queue(tenant.name(), group, queue), item -> {
                    SearchStep own = shards.ofQueue(tenant, parts, item);
                    QueuePart home = parts.get(0);
                    return deletes
                            ? ShardUseSearch.firstOf(List.of(
                                    sharesOf(tenant)
                                            .ofDeletion(
                                                    item,
                                                    "queue " + group + "/" + queue,
                                                    shared -> shared.isNamed(group, queue)),
                                    own,
                                    shards.ofSources(
                                            tenant,
                                            home.group(),
                                            queue,
                                            home.queue().id())))
                            : own;
                });
    }

    private Removal ofSubscription(TenantRecord tenant, String group, String queue, String name) {
        List<QueuePart> parts = tenant.parts(group, queue);
        return parts.isEmpty()
                ? Removal.nothing(tenant.name())
                : removal(
                        tenant,
                        ItemNames.of("subscription", tenant.name(), group, queue, name),
                        item -> shards.ofSubscriptions(tenant, parts, name, /* others= */ false, item));
    }

    /**
     * Returns the search for a changed definition of a tenant. Such a change deletes no queue. But a queue that becomes
     * a work queue keeps only one subscription, API keys can lose permissions, and settings can do harm.
     */
    private Removal ofDefinition(TenantRecord before, TenantRecord after, ControlResult.Done done, Assumption assumed) {
        List<SearchStep> steps = new ArrayList<>();
        steps.add(() -> limits.ofTenant(before, after, assumed));
        steps.add(() -> queues.ofDefinition(before, after, assumed));
        for (ControlResult.Change change : done.changes()) {
            String what = change.what();
            GroupRecord group = what.startsWith(ControlResult.Change.STORAGE_OF)
                    ? before.groups().get(what.substring(ControlResult.Change.STORAGE_OF.length()))
                    : null;
            if (group != null && change.to().equals(GroupStorage.MEMORY.label())) {
                steps.add(() -> queues.ofMoveToMemory(before, group));
            }
        }
        for (GroupRecord group : after.homeGroups().values()) {
            for (QueueRecord queue : group.queues().values()) {
                List<QueuePart> parts = before.parts(group.name(), queue.name());
                if (parts.isEmpty()) {
                    continue;
                }
                QueueRecord old = parts.get(0).queue();
                String item = ItemNames.queue(before.name(), group.name(), queue.name());
                if (queue.form() == GroupForm.WORK && old.form() != GroupForm.WORK) {
                    String stays = queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION);
                    steps.add(shards.ofSubscriptions(before, parts, stays, /* others= */ true, item));
                }
            }
        }
        steps.add(new NarrowedSubscriptions(shards).between(before, after));
        List<AccessLoss> losses = AccessLoss.ofKeys(before, after);
        return new Removal(before.name(), "", requester -> {
            List<Future<List<UseFinding>>> all = new ArrayList<>(List.of(ofAccess(before, losses, requester)));
            steps.forEach(step -> all.add(step.get()));
            return Searches.join(all);
        });
    }

    private Future<List<UseFinding>> ofAccess(TenantRecord tenant, List<AccessLoss> losses, Requester requester) {
        if (losses.isEmpty() || !control.state().has(FormatFeature.LAST_USE)) {
            return Future.succeededFuture(losses.stream()
                    .map(loss -> UseFinding.unknown(loss.item(), loss.subject(), ShardUseSearch.NEEDS_FORMAT))
                    .toList());
        }
        return keys.find(tenant.id(), losses.stream().map(AccessLoss::keyName).toList())
                .map(found -> losses.stream()
                        .flatMap(loss -> judge(loss, found, requester).stream())
                        .toList());
    }

    /**
     * Returns the finding if the API key or login rule is or may be in use. Only an operator gets the names of nodes.
     */
    private Optional<UseFinding> judge(AccessLoss loss, KeyUseList.Found found, Requester requester) {
        long nowMs = control.nowMs();
        KeyUseList.Used used = found.byKey().getOrDefault(loss.keyName(), new KeyUseList.Used(0, UsePage.UNUSED));
        if (used.connections() > 0) {
            return Optional.of(UseFinding.found(loss.item(), loss.subject(), plural(used.connections(), "connection")));
        } else if (used.idleMs() != UsePage.UNUSED) {
            return Optional.of(UseFinding.found(loss.item(), loss.subject(), UseFinding.lastUsed(used.idleMs())));
        } else if (!found.silent().isEmpty()) {
            String nodes = requester.key() == null ? "node " + String.join(", ", found.silent()) : "a node";
            return Optional.of(UseFinding.unknown(loss.item(), loss.subject(), nodes + " did not respond"));
        }
        return found.recordedSinceMs() > Math.max(loss.createdMs(), nowMs - UsePage.WINDOW_MS)
                ? Optional.of(
                        UseFinding.unknown(loss.item(), loss.subject(), "a node has no record of the whole last hour"))
                : Optional.empty();
    }
}
