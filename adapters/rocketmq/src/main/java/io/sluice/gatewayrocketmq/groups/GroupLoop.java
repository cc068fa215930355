package io.sluice.gatewayrocketmq.groups;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.GroupRetention;
import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Loads the consumer groups of one event loop on demand, and gives them their time. <em>Confined to:</em> the loop. */
final class GroupLoop {
    private static final int TICK_MS = 500;

    /** A node that was frozen must end no lease whose renewal waits in its sockets. */
    private static final int MAX_TICK_MS = 1_000;

    private static final String NOT_HERE = "the consumer group's coordinator is changing";

    final LoopServices services;

    private final Directory directory;
    private final QueueAdmin admin;
    private final RocketCluster cluster;
    private final Map<Key, Slot> slots = new HashMap<>();
    private boolean ticking;

    private record Key(long tenantId, String home, long homeId, String group) {}

    private record Slot(GroupSessionState store, Future<LoadedGroup> loaded) {}

    GroupLoop(LoopServices services, Directory directory, QueueAdmin admin, RocketCluster cluster) {
        this.services = services;
        this.directory = directory;
        this.admin = admin;
        this.cluster = cluster;
    }

    Future<JsonObject> serve(GroupCall call) {
        TenantView tenant = directory.tenant(call.tenantId());
        GroupView home = coordinatedHome(call.tenantId(), call.home());
        if (tenant == null || home == null) {
            return Future.succeededFuture(GroupCall.error(NOT_HERE, false));
        }
        Key key = new Key(call.tenantId(), call.home(), home.groupId(), call.group());
        Slot slot = slots.get(key);
        return (slot == null ? load(key, tenant.name(), call.host()) : slot)
                .loaded
                .compose(group -> group.serve(call, home))
                .recover(cause -> cause instanceof Refusal refusal
                        ? Future.succeededFuture(GroupCall.error(refusal.reason, !refusal.code.retryable()))
                        : Future.failedFuture(cause));
    }

    /** Returns null if the queue group is gone, or another node coordinates its consumer groups. */
    private @Nullable GroupView coordinatedHome(long tenantId, String name) {
        TenantView tenant = directory.tenant(tenantId);
        GroupView home = tenant == null ? null : tenant.groups().get(name);
        return home != null && cluster.coordinator(home.shard()).equals(cluster.self()) ? home : null;
    }

    private Slot load(Key key, String tenant, String host) {
        String id = ConsumerGroupEntries.ROCKETMQ_PREFIX + key.group;
        GroupSessionState store = new GroupSessionState(
                new GroupSessionState.Key("rocketmq", key.tenantId, tenant, key.home, id),
                services,
                host,
                () -> forget(key),
                GroupLoop::refusal);
        Slot slot = new Slot(
                store,
                store.claim()
                        .map(done ->
                                new LoadedGroup(store, new GroupRetention(store, directory, admin), this::hasResets))
                        .onFailure(cause -> store.close()));
        if (!store.hasEnded()) {
            slots.put(key, slot);
            planTick();
        }
        return slot;
    }

    private boolean hasResets() {
        return FormatFeature.OFFSET_RESETS.isIn(directory.version());
    }

    private static Refusal refusal(GroupSessionState.Failure failure) {
        return failure == GroupSessionState.Failure.FULL
                ? Refusal.of(
                        ErrorCode.QUOTA_EXCEEDED,
                        GroupSessionState.withDeletionAdvice(
                                "the consumer group has reached a size or" + " heap limit: see the tenant's events"))
                : Refusal.of(ErrorCode.UNAVAILABLE, NOT_HERE);
    }

    private void forget(Key key) {
        Slot slot = slots.remove(key);
        if (slot != null && slot.loaded.succeeded()) {
            slot.loaded.result().wakeAll();
        }
    }

    private void planTick() {
        if (!ticking && !slots.isEmpty()) {
            ticking = true;
            long sinceNs = services.timers().nowNs();
            services.timers().after(TICK_MS, () -> tick((services.timers().nowNs() - sinceNs) / 1_000_000));
        }
    }

    private void tick(long realMs) {
        long elapsedMs = Math.min(realMs, MAX_TICK_MS);
        ticking = false;
        planTick();
        new HashMap<>(slots).forEach((key, slot) -> {
            GroupView home = coordinatedHome(key.tenantId, key.home);
            if (home == null || home.groupId() != key.homeId) {
                slot.store.close();
            }
            slot.store.pass(elapsedMs);
            if (slot.loaded.succeeded() && !slot.store.hasEnded()) {
                slot.loaded.result().pass(elapsedMs);
            }
        });
    }
}
