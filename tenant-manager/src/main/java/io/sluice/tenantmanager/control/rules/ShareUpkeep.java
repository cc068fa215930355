package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps stream sharing consistent when tenants and queues change. An {@link Offer} permits another tenant to copy a
 * stream, and that tenant's {@link Link} does the copying into a target queue. This class refuses a command that would
 * make a queue unsuitable for its offer or link, and updates offers and links after renames and erasures.
 */
public final class ShareUpkeep {
    private ShareUpkeep() {}

    /** Refuses a command that would make a queue unsuitable for its offer or its link. */
    public static @Nullable Refused check(ChangeSet pending) {
        TenantRecord tenant = pending.tenant;
        if (tenant == null) {
            return null;
        }
        TenantShares shares = pending.state().shares().of(tenant.id());
        for (Offer offer : shares.offers()) {
            QueuePart stream = offer.stream().firstIn(tenant);
            if (stream != null
                    && stream.queue().form() != GroupForm.STREAM
                    && !pending.unshared.contains(offer.stream().address() + "/" + offer.reader())) {
                return Refused.conflict(
                        "form",
                        "queue " + offer.stream().address() + " is offered to " + offer.reader() + ", so it must stay a"
                                + " stream: first run `sluice share revoke " + tenant.name() + " "
                                + offer.stream().address() + " --to " + offer.reader() + "`");
            }
        }
        for (Link link : shares.links()) {
            QueuePart target = link.target().firstIn(tenant);
            String problem = target == null ? null : targetProblem(target, pending.tasks);
            if (problem != null && !pending.unshared.contains(link.name())) {
                return Refused.conflict(
                        "",
                        "queue " + link.target().address() + " " + problem + ", or first run `sluice share remove "
                                + tenant.name() + " " + link.name() + "`");
            }
        }
        return null;
    }

    /** Returns why a queue cannot be the target of a link, as the end of a sentence, or null. */
    static @Nullable String targetProblem(QueuePart first, Collection<ShardTask> tasks) {
        if (first.queue().form() == GroupForm.STATE) {
            return "cannot get the messages of a link with form state: use a work queue, a topic or a stream";
        }
        boolean inMemory = ShardNumbers.isMemoryShard(first.group().shard())
                || tasks.stream()
                        .anyMatch(task -> task.kind() == ShardTask.Kind.MOVE_GROUP
                                && task.groupId() == first.group().id()
                                && ShardNumbers.isMemoryShard(task.toShard()));
        return inMemory
                ? "cannot get the messages of a link in memory, where it would lose them: use a queue group on disk"
                : null;
    }

    /** Returns the tenant, also if it is soft-deleted; null if it never existed or is purged. */
    static @Nullable TenantRecord record(ControlState state, long tenantId) {
        DeletedTenant deleted = state.offboarding().kept().get(tenantId);
        return deleted == null ? state.tenant(tenantId) : deleted.record();
    }

    /** Updates the offers and links after a command's changes were committed. */
    static void follow(ChangeSet done) {
        ControlState state = done.state();
        TenantRecord tenant = done.tenant;
        if (!done.offboarding.isEmpty() || done.created && done.shares.isEmpty()) {
            List.copyOf(state.shares().all().keySet()).forEach(id -> follow(state, id));
        } else if (tenant != null) {
            follow(state, tenant.id());
        }
    }

    private static void follow(ControlState state, long tenantId) {
        TenantShares shares = state.shares().of(tenantId);
        TenantRecord tenant = record(state, tenantId);
        if (tenant == null || shares.equals(TenantShares.NONE)) {
            state.shares().put(tenantId, TenantShares.NONE);
            return;
        }
        List<Offer> offers = new ArrayList<>();
        for (Offer offer : shares.offers()) {
            SharedQueue stream = locate(state, tenant, offer.stream());
            TenantRecord reader = offer.readerId() == 0 ? state.tenant(offer.reader()) : null;
            if (stream != null) {
                offers.add((reader == null ? offer : offer.withReader(reader.id())).withStream(stream));
            }
        }
        List<Link> links =
                shares.links().stream().map(link -> follow(state, tenant, link)).toList();
        state.shares().put(tenantId, new TenantShares(offers, links));
    }

    /**
     * Returns the link with the current name of its target. A link whose target is erased stays, so that its tenant
     * sees why nothing arrives.
     *
     * <p>If the target gets several partitions while the source still has one, the link becomes <em>aligned</em>: each
     * later source partition goes into the target partition of the same number. That is safe, because only partition 0
     * has been copied so far.
     */
    private static Link follow(ControlState state, TenantRecord reader, Link link) {
        SharedQueue target = Objects.requireNonNullElse(locate(state, reader, link.target()), link.target());
        Link.Source source = link.source();
        QueuePart first = target.firstIn(reader);
        if (source != null
                && !source.aligned()
                && first != null
                && first.queue().partitions() > 1) {
            QueuePart stream = state.shares()
                    .offerOf(link)
                    .map(offer -> offer.stream().firstIn(state.tenant(source.ownerId())))
                    .orElse(null);
            if (stream != null && stream.queue().partitions() == 1) {
                return link.withSource(source.asAligned()).withTarget(target);
            }
        }
        return link.withTarget(target);
    }

    /** Returns the queue under its present names, or null if it is erased or is being merged into another queue. */
    private static @Nullable SharedQueue locate(ControlState state, TenantRecord tenant, SharedQueue queue) {
        if (queue.firstIn(tenant) != null) {
            return queue;
        }
        for (GroupRecord group : tenant.groups().values()) {
            for (QueueRecord each : group.queues().values()) {
                if (each.id() == queue.id()) {
                    return each.role().hasOrigin() ? null : SharedQueue.of(new QueuePart(group, each));
                }
            }
        }
        boolean softDeleted = state.offboarding().items().of(tenant.id()).values().stream()
                .filter(item -> !item.isSubscription())
                .flatMap(item -> item.home().queues().values().stream())
                .anyMatch(each -> each.id() == queue.id());
        return softDeleted ? queue : null;
    }
}
