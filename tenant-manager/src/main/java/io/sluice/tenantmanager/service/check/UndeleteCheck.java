package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Refuses an undeletion by an API key if the restored messages, temporary queues or subscriptions would exceed the
 * tenant's quotas. Soft-deleted items count against no quota, so a tenant could otherwise evade quotas by deleting and
 * undeleting. Operators are exempt from the quotas. For every requester, it also checks that the shards can restore a
 * subscription. Safe for any thread.
 *
 * @param storedBytes returns the last reported stored bytes of the tenant with the given id
 */
public record UndeleteCheck(Vertx vertx, ControlService control, DataShards shards, LongUnaryOperator storedBytes) {
    /**
     * The wait before a failed quota check is repeated once. Usage is reported periodically, so the first check may
     * still count the deleted item itself, or data that the tenant has just removed to make the undeletion fit.
     */
    private static final long NEXT_REPORT_MS = 2_500;

    private record Restored(long bytes, long temporaryQueues) {}

    public Future<Optional<Refused>> check(ControlCommand command, Requester requester) {
        if (command instanceof SoftDeleteCommand.UndeleteSubscription undelete) {
            return check(undelete, requester);
        }
        if (requester.key() == null || !(command instanceof SoftDeleteCommand.UndeleteItem undelete)) {
            return Future.succeededFuture(Optional.empty());
        }
        TenantRecord tenant = control.state().tenant(undelete.tenant());
        DeletedItem item = tenant == null
                ? null
                : control.state().offboarding().items().of(tenant.id()).get(undelete.id());
        if (tenant == null || item == null) {
            return Future.succeededFuture(Optional.of(SoftDeleteRules.notKept()));
        }
        LimitSettings limits = control.state().effectiveLimits(tenant);
        if (limits.quota(LimitName.STORAGE_BYTES) < 0 && limits.quota(LimitName.QUEUES) < 0) {
            return Future.succeededFuture(Optional.empty());
        }
        return count(tenant, item)
                .compose(found -> byNextReport(() -> excess(tenant, item, found)))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(item.home(), failure)));
    }

    private Future<Optional<Refused>> byNextReport(Supplier<Optional<Refused>> excess) {
        return excess.get().isEmpty()
                ? Future.succeededFuture(Optional.empty())
                : vertx.timer(NEXT_REPORT_MS).map(later -> excess.get());
    }

    /**
     * Checks the undeletion of a subscription. Only the shards can check that its name is free, so they are queried for
     * an operator too.
     */
    private Future<Optional<Refused>> check(SoftDeleteCommand.UndeleteSubscription to, Requester requester) {
        TenantRecord tenant = control.state().tenant(to.tenant());
        DeletedItem item = tenant == null
                ? null
                : control.state().offboarding().items().of(tenant.id()).get(to.id());
        if (tenant == null || item == null) {
            return Future.succeededFuture(Optional.of(SoftDeleteRules.notKept()));
        }
        if (control.preview(to, requester.auditName()) instanceof Refused refused) {
            return Future.succeededFuture(Optional.of(refused));
        }
        return new Surveys(control.state(), shards)
                .subscription(tenant.parts(to.group(), to.queue()), to.subscription(), to.id())
                .compose(found -> {
                    Optional<Refused> refused = obstacle(found, to.subscription());
                    long bytes =
                            found.stream().mapToLong(SubscriptionSurvey::bytes).sum();
                    return refused.isPresent() || requester.key() == null
                            ? Future.succeededFuture(refused)
                            : byNextReport(() -> excess(tenant, item, new Restored(bytes, 0))
                                    .or(() -> beyondSubscriptions(tenant, item)));
                })
                .otherwise(failure -> Optional.of(requester.shardUnavailable(item.home(), failure)));
    }

    private static Optional<Refused> obstacle(List<SubscriptionSurvey> found, String name) {
        if (found.stream().anyMatch(part -> !part.named().isEmpty())) {
            return Optional.of(SoftDeleteRules.taken("subscription", name, ""));
        } else if (found.stream().anyMatch(part -> part.runs() > SubscriptionSurvey.MAX_RUNS)) {
            return Optional.of(Refused.conflict(
                    "",
                    "it cannot be undeleted now, since other subscriptions of its filter"
                            + " have too many of its messages left to read: let them catch up or purge them,"
                            + " and send the request again"));
        }
        return found.stream()
                .filter(part -> !part.obstacle().isEmpty())
                .findFirst()
                .map(part -> Refused.conflict("", "it cannot be undeleted now, since " + part.obstacle()));
    }

    private Optional<Refused> beyondSubscriptions(TenantRecord tenant, DeletedItem item) {
        int more = TenantCounts.weight(
                Selector.parse(Objects.requireNonNull(item.subscription()).where()));
        return shards.census(tenant.id())
                .filter(census -> census.counts().subscriptions() + more > census.mostSubscriptions())
                .map(census -> Refused.quota(
                        "subscriptions",
                        "tenant '" + tenant.name() + "' may have " + census.mostSubscriptions()
                                + " subscriptions (groups.maxSubscriptionsPerTenant), and "
                                + census.counts().subscriptions()
                                + " are in use: delete one, or ask the operator to undelete it"));
    }

    /**
     * Counts the item's bytes and temporary queues in the shards. The stored count may be too low, since messages can
     * arrive between that count and the deletion itself.
     */
    private Future<Restored> count(TenantRecord tenant, DeletedItem item) {
        Surveys surveys = new Surveys(control.state(), shards);
        KeptContents counted = item.contents();
        return PartitionCalls.each(
                        item.parts(),
                        tenant::present,
                        part -> item.isGroup()
                                ? surveys.all(part)
                                : surveys.one(
                                        tenant.present(part), item.queueIn(part).id()))
                .map(found -> found.stream()
                        .flatMap(survey -> survey.queues().stream())
                        .toList())
                .map(rows -> new Restored(
                        // A node of format 4 has no row for a deleted queue.
                        rows.isEmpty() && counted != null
                                ? counted.bytes()
                                : rows.stream()
                                        .mapToLong(QueueSurvey.Surveyed::bytes)
                                        .sum(),
                        rows.stream().filter(UndeleteCheck::isOfClient).count()));
    }

    private static boolean isOfClient(QueueSurvey.Surveyed row) {
        return LocalQueueIds.isLocal(row.queueId()) && !DelayHeader.isDelayQueue(row.name());
    }

    private Optional<Refused> excess(TenantRecord tenant, DeletedItem item, Restored restored) {
        long stored = storedBytes.applyAsLong(tenant.id());
        Optional<Refused> refused = excess(tenant, item, LimitName.STORAGE_BYTES, stored, restored.bytes);
        if (refused.isPresent() || restored.temporaryQueues == 0) {
            return refused;
        }
        long queues = (long) tenant.queueCount()
                + shards.census(tenant.id())
                        .map(census -> census.counts().localQueues())
                        .orElse(0);
        return excess(
                tenant, item, LimitName.QUEUES, queues, item.home().queues().size() + restored.temporaryQueues);
    }

    private Optional<Refused> excess(TenantRecord tenant, DeletedItem item, LimitName limit, long used, long more) {
        long max = control.state().effectiveLimits(tenant).quota(limit);
        return max < 0 || more == 0 || used + more <= max
                ? Optional.empty()
                : Optional.of(Refused.quota(
                        limit.label(),
                        "quota '" + limit.label() + "' of tenant '" + tenant.name() + "' is " + max + ", " + used
                                + " are in use and the deleted " + item.describe() + " has " + more
                                + ": reduce the usage, or ask the operator to undelete it"));
    }
}
