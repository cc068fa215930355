package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewaykafka.groups.members.GroupMembers;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Loads the consumer groups of one event loop on demand, and advances their clocks. <em>Confined to:</em> the loop. */
final class LoopCoordinator {
    private static final int TICK_MS = 100;

    /**
     * The most time that one tick counts. A node that was stalled must not expel members whose heartbeats wait in its
     * sockets.
     */
    private static final int LONGEST_TICK_MS = 1_000;

    final LoopServices services;
    private final KafkaNode node;
    private final Map<ConsumerGroupKey, Slot> slots = new HashMap<>();
    private boolean ticking;

    private record Slot(GroupSessionState sessionState, Future<CoordinatedGroup> loaded) {}

    LoopCoordinator(KafkaNode node, LoopServices services) {
        this.node = node;
        this.services = services;
    }

    Future<CoordinatedGroup> load(ConsumerGroupKey key, String remoteHost) {
        Slot slot = slots.get(key);
        if (slot == null) {
            GroupSessionState sessionState = new GroupSessionState(
                    new GroupSessionState.Key("kafka", key.tenantId(), key.tenant(), key.home(), key.groupId()),
                    services,
                    remoteHost,
                    () -> forget(key),
                    GroupRefusal::ofStore);
            slot = new Slot(
                    sessionState,
                    sessionState
                            .claim()
                            .map(done -> new CoordinatedGroup(key, node, sessionState))
                            .onFailure(cause -> sessionState.close()));
            if (!sessionState.hasEnded()) {
                slots.put(key, slot);
                planTick();
            }
        }
        return slot.loaded.compose(
                group -> group.serves() ? Future.succeededFuture(group) : GroupRefusal.of(KafkaError.NOT_COORDINATOR));
    }

    private void forget(ConsumerGroupKey key) {
        Slot slot = slots.remove(key);
        if (slot != null && slot.loaded.succeeded()) {
            slot.loaded.result().members().close(KafkaError.NOT_COORDINATOR);
        }
    }

    /** Returns the group if this loop has loaded it and still coordinates it. */
    Optional<CoordinatedGroup> findLoaded(ConsumerGroupKey key) {
        return Optional.ofNullable(slots.get(key))
                .map(slot -> slot.loaded.result())
                .filter(CoordinatedGroup::serves);
    }

    List<GroupListing> loadedIn(long homeId) {
        List<GroupListing> found = new ArrayList<>();
        slots.forEach((key, slot) -> {
            if (key.homeId() == homeId
                    && slot.loaded.succeeded()
                    && slot.loaded.result().exists()) {
                GroupMembers members = slot.loaded.result().members();
                found.add(new GroupListing(key.groupId(), members.head().protocolType(), members.phase()));
            }
        });
        return found;
    }

    private void planTick() {
        if (!ticking && !slots.isEmpty()) {
            ticking = true;
            long sinceNs = services.timers().nowNs();
            services.timers()
                    .after(
                            TICK_MS,
                            () -> tick(TimeUnit.NANOSECONDS.toMillis(
                                    services.timers().nowNs() - sinceNs)));
        }
    }

    private void tick(long realMs) {
        long elapsedMs = Math.min(realMs, LONGEST_TICK_MS);
        ticking = false;
        planTick();
        for (Slot slot : List.copyOf(slots.values())) {
            slot.sessionState.pass(elapsedMs);
            if (slot.loaded.succeeded() && !slot.sessionState.hasEnded()) {
                slot.loaded.result().pass(elapsedMs);
            }
        }
    }
}
