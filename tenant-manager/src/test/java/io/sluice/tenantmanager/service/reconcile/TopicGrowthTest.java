package io.sluice.tenantmanager.service.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.fakes.RecordingShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Partition 2 of a topic is new. Partition 0 has the subscriptions a, b and c. */
@VertxTest
class TopicGrowthTest {
    private final ControlState state = new ControlState();
    private final RecordingShards shards = new RecordingShards();
    private long index;

    private void apply(ControlCommand command) {
        new ControlMachine(state).apply(++index, Commands.entry(index, command));
    }

    private static DurablePage page(boolean growing, String... names) {
        return new DurablePage(
                true,
                growing,
                Stream.of(names)
                        .map(name -> new DurablePage.Durable(name, "#", "", 0, false))
                        .toList(),
                "");
    }

    private TopicGrowth growth(DurablePage second) {
        return growth(second, /* version= */ 4, Map.of("form", "topic", "partitions", 3));
    }

    private TopicGrowth growthOfStream() {
        Map<String, Object> options = Map.of("form", "stream", "keepUnacked", true, "partitions", 3);
        return growth(page(true), FormatFeature.GROUP_FLOORS.since(), options);
    }

    private TopicGrowth growth(DurablePage second, int version, Map<String, Object> options) {
        apply(new NodeCommand.EnterNode("n1", version, List.of("n1"), 3, 1, List.of(), false));
        QueueSpec topic = new QueueSpec("t", options, Map.of());
        apply(Commands.tenant("acme", Commands.group("g", topic)));
        while (!state.tasks().isEmpty()) {
            apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
        }
        List<QueuePart> parts = state.tenant("acme").parts("g", "t");
        shards.durables = Map.of(
                parts.get(0).queue().id(), page(false, "a", "b", "c"),
                parts.get(1).queue().id(), second,
                parts.get(2).queue().id(), page(true));
        return new TopicGrowth(shards, state.tenant("acme").id(), parts.get(0), parts.get(1), parts.get(2));
    }

    @Test
    void aSubscriptionOfPartition0AloneIsNotCopied() throws Exception {
        growth(page(false, "a", "x")).copySubscriptions().await(60, TimeUnit.SECONDS);

        assertThat(shards.told).hasSize(1);
    }

    @Test
    void aGrowthDoesNotEndWithoutTheFloorsOfConsumerGroups(Vertx vertx) throws Exception {
        TopicGrowth growth = growthOfStream();
        shards.neededFloors = () -> Future.failedFuture("no leader");
        AtomicLong nowMs = new AtomicLong();
        PartitionUpkeep upkeep = new PartitionUpkeep(vertx, new SiblingDefinitions(state, shards, nowMs::get));

        upkeep.grow("acme", growth).await(60, TimeUnit.SECONDS);
        nowMs.set(30_000);
        upkeep.grow("acme", growth).otherwiseEmpty().await(60, TimeUnit.SECONDS);

        assertThat(shards.calls("deleteSubscription")).isEmpty();
    }

    @Test
    void aRoundOfFloorsLeavesASilentHomeGroupWithOneOpenUpdate(Vertx vertx) throws Exception {
        growthOfStream();
        AtomicLong askedCount = new AtomicLong();
        shards.neededFloors = () -> Future.future(never -> askedCount.incrementAndGet());
        PartitionUpkeep upkeep = new PartitionUpkeep(vertx, new SiblingDefinitions(state, shards, () -> 0));

        for (int round = 0; round < 2; round++) {
            upkeep.updateFloors(state.tenant("acme").groups().get("g"))
                    .otherwiseEmpty()
                    .await(60, TimeUnit.SECONDS);
        }

        assertThat(askedCount).hasValue(1);
    }

    @Test
    void aGrowthEndsAfter30SecondsWithALastCopy(Vertx vertx) throws Exception {
        TopicGrowth growth = growth(page(true));
        AtomicLong nowMs = new AtomicLong();
        PartitionUpkeep upkeep = new PartitionUpkeep(vertx, new SiblingDefinitions(state, shards, nowMs::get));

        upkeep.grow("acme", growth).await(60, TimeUnit.SECONDS);
        nowMs.set(29_999);
        upkeep.grow("acme", growth).await(60, TimeUnit.SECONDS);
        assertThat(shards.told).hasSize(3);
        assertThat(shards.calls("deleteSubscription")).isEmpty();

        nowMs.set(30_000);
        upkeep.grow("acme", growth).await(60, TimeUnit.SECONDS);

        assertThat(shards.told).hasSize(6);
        assertThat(shards.calls("deleteSubscription"))
                .singleElement()
                .asString()
                .contains(DurablePage.GROWTH);
    }
}
