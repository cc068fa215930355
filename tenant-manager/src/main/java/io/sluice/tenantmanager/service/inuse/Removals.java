package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.command.KeepingCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.KeyUseList;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.Look;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Derives the {@link Removal} of a command of the control log: the queues, subscriptions, routes and logins that
 * clients would lose. Safe for any thread.
 */
public record Removals(ControlService control, ShardUseSearch shards, KeyUseList keys) {
    /** @param result of its preview */
    public Removal of(ControlCommand command, ControlResult result) {
        String name = command.target().split(":", 2)[0];
        TenantRecord tenant = control.state().tenant(name);
        if (tenant == null || !(result instanceof ControlResult.Done done)) {
            return Removal.nothing(name);
        } else if (command instanceof ControlCommand.DeleteTenant
                || command instanceof OffboardingCommand.RetireTenant) {
            return ofTenant(tenant);
        } else if (command instanceof KeepingCommand.RetireItem retire) {
            return retire.queue().isEmpty()
                    ? ofGroup(tenant, retire.group())
                    : ofQueue(tenant, retire.group(), retire.queue(), true);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return ofGroup(tenant, delete.group());
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return ofQueue(tenant, delete.group(), delete.queue(), true);
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return ofQueue(tenant, purge.group(), purge.queue(), false);
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return ofSubscription(tenant, drop.group(), drop.queue(), drop.subscription());
        } else if (command instanceof KeepingCommand.RetireSubscription retire) {
            return of(retire.forGood(), result);
        } else if (command instanceof IdentityCommand.PutTrust put) {
            ClientTrust before = control.state().identities().trustOf(name);
            List<AccessLoss> losses = AccessLoss.ofLogins(tenant, before, put.trust());
            return new Removal(name, "", requester -> ofAccess(tenant, losses, requester));
        }
        TenantRecord after = done.tenant();
        return after == null || after.id() != tenant.id() ? Removal.nothing(name) : ofDefinition(tenant, after);
    }

    private static Removal removal(TenantRecord tenant, String item, Function<String, Look> look) {
        return new Removal(tenant.name(), item, requester -> look.apply(item).get());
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
                                shards.ofGroups(tenant, tenant.groups().values(), subject, item),
                                () -> ofAccess(tenant, losses, requester)
                                        .map(uses -> uses.stream().limit(1).toList())))
                        .get());
    }

    private Removal ofGroup(TenantRecord tenant, String group) {
        return removal(
                tenant,
                ItemNames.group(tenant.name(), group),
                item -> shards.ofGroups(tenant, tenant.withSiblings(group), "group " + group, item));
    }

    private Removal ofQueue(TenantRecord tenant, String group, String queue, boolean deletes) {
        List<QueuePart> parts = tenant.parts(group, queue);
        return parts.isEmpty()
                ? Removal.nothing(tenant.name())
                : removal(tenant, ItemNames.queue(tenant.name(), group, queue), item -> {
                    Look own = shards.ofQueue(tenant, parts, item);
                    QueuePart home = parts.get(0);
                    return deletes
                            ? ShardUseSearch.firstOf(List.of(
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
                        item -> shards.ofSubscriptions(tenant, parts, name, false, item));
    }

    /** A definition deletes no queue, but a work queue keeps only one subscription, and dead letters can go astray. */
    private Removal ofDefinition(TenantRecord before, TenantRecord after) {
        List<Look> looks = new ArrayList<>();
        for (GroupRecord group : after.homeGroups().values()) {
            for (QueueRecord queue : group.queues().values()) {
                List<QueuePart> parts = before.parts(group.name(), queue.name());
                if (parts.isEmpty()) {
                    continue;
                }
                QueueRecord old = parts.get(0).queue();
                String item = ItemNames.queue(before.name(), group.name(), queue.name());
                if (losesDeadLetterRoute(old.options(), queue.options())) {
                    looks.add(shards.ofDeadLetterRoute(before, parts, item));
                }
                if (queue.form() == GroupForm.WORK && old.form() != GroupForm.WORK) {
                    String stays = queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION);
                    looks.add(shards.ofSubscriptions(before, parts, stays, true, item));
                }
            }
        }
        looks.add(new NarrowedSubscriptions(shards).between(before, after));
        List<AccessLoss> losses = AccessLoss.ofKeys(before, after);
        return new Removal(before.name(), "", requester -> {
            List<Future<List<UseFinding>>> all = new ArrayList<>(List.of(ofAccess(before, losses, requester)));
            looks.forEach(look -> all.add(look.get()));
            return Future.all(all)
                    .map(done ->
                            all.stream().flatMap(each -> each.result().stream()).toList());
        });
    }

    /** Another dead-letter queue is no loss, since it must exist. */
    private static boolean losesDeadLetterRoute(QueueOptions before, QueueOptions after) {
        if (before.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty()) {
            return !before.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty()
                    && after.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty();
        }
        return Stream.of(QueueOption.DEAD_LETTER_EXCHANGE, QueueOption.DEAD_LETTER_KEY)
                .anyMatch(option -> !after.get(option).equals(before.get(option)));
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

    /** Only an operator hears the names of nodes. */
    private Optional<UseFinding> judge(AccessLoss loss, KeyUseList.Found found, Requester requester) {
        long nowMs = control.nowMs();
        KeyUseList.Used used = found.byKey().getOrDefault(loss.keyName(), new KeyUseList.Used(0, UsePage.UNUSED));
        if (used.connections() > 0) {
            return Optional.of(UseFinding.found(loss.item(), loss.subject(), plural(used.connections(), "connection")));
        } else if (used.idleMs() != UsePage.UNUSED) {
            return Optional.of(UseFinding.found(loss.item(), loss.subject(), UseFinding.lastUsed(used.idleMs())));
        } else if (!found.silent().isEmpty()) {
            String nodes = requester.key() == null ? "node " + String.join(", ", found.silent()) : "a node";
            return Optional.of(UseFinding.unknown(loss.item(), loss.subject(), nodes + " did not answer"));
        }
        return found.recordedSinceMs() > Math.max(loss.createdMs(), nowMs - UsePage.WINDOW_MS)
                ? Optional.of(
                        UseFinding.unknown(loss.item(), loss.subject(), "a node has no record of the whole last hour"))
                : Optional.empty();
    }
}
