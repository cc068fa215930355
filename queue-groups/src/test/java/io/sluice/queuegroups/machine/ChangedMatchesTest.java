package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Messages.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A definition changes the filter or the selector of a subscription. */
class ChangedMatchesTest {
    private static final long QUEUE = DeclaringRig.QUEUE;

    @Test
    void aWidenedSubscriptionKeepsEachKindOfMessageAndLeavesItsNeighbourAlone() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a.*", "");
        rig.declare("other", "a.*", "");
        Taker taker = rig.join("s", 2);
        rig.publish(0, "a.x", "a.x", "a.x", "a.x", "b.x");
        rig.publish(1_000, "a.x", "b.x");
        taker.settle(Outcome.REQUEUE, 1, 500);
        SubscriptionStats before = rig.stats("s");
        MatchSurvey survey = rig.survey("s");
        assertThat(survey.copiedRuns()).isPositive();
        long storedBytes = rig.h.machine.ledgers().usage(TENANT).storageBytes();

        rig.declare("s", "#", "");
        assertThat(rig.stats("s"))
                .usingRecursiveComparison()
                .ignoringFields("filter")
                .isEqualTo(before);
        assertThat(rig.stats("s").filter()).isEqualTo("#");
        assertThat(rig.h.machine.ledgers().usage(TENANT).storageBytes() - storedBytes)
                .isBetween(1L, survey.copiedBytes());
        rig.h.restart();
        rig.publish(0, "b.x", "a.x");

        assertThat(rig.drain(taker)).containsExactly(2L, 3L, 4L, 8L, 9L);
        rig.clients.pass(1_000);
        assertThat(rig.drain(taker)).containsExactly(1L, 6L);
        assertThat(rig.drain(rig.join("other", 10))).containsExactly(1L, 2L, 3L, 4L, 9L, 6L);
        assertThat(rig.h.machine.ledgers().usage(TENANT).storageBytes()).isZero();
        rig.deleteQueueAndCheckLedger();
    }

    @Test
    void aNarrowedSubscriptionOfATopicKeepsItsBacklogAndItsCountOfMissedMessages() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.options.putAll(Map.of("maxMessages", 3, "overflow", "drop-oldest"));
        rig.declare("s", "#", "");
        rig.publish(0, "a", "b", "a", "b");
        assertThat(rig.survey("s"))
                .extracting(MatchSurvey::scans, MatchSurvey::copiedRuns)
                .containsExactly(false, 0L);

        rig.declare("s", "a", "id > 5");
        rig.publish(0, "a", "b", "a");

        assertThat(rig.drain(rig.join("s", 10))).containsExactly(3L, 4L, 7L);
        assertThat(rig.stats("s").missed()).isEqualTo(2);
    }

    @Test
    void aSubscriptionSharesTheListOfItsNewFilterOnceItHasCaughtUp() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a", "");
        rig.declare("all", "#", "");
        rig.publish(0, "a");
        rig.publish(1_000, "b");
        rig.declare("s", "#", "");
        Taker taker = rig.join("s", 10);
        assertThat(rig.drain(taker)).containsExactly(1L);
        rig.clients.pass(1_000);
        assertThat(rig.drain(taker))
                .as("a delayed message from before the change")
                .isEmpty();
        taker.unsubscribe();
        rig.drain(rig.join("all", 10));

        rig.h.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.PAUSE, "all")
                .forGroup(TENANT, GROUP));
        rig.join("s", 1).unsubscribe();
        rig.publish(0, "c");

        assertThat(rig.h.stats(QUEUE).ready()).as("stored once").isEqualTo(1);
        assertThat(List.of(rig.stats("s").lag(), rig.stats("all").lag())).containsOnly(1L);
    }

    @Test
    void repeatedChangesLeaveAStateOfLimitedSize() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a", "");
        rig.publish(0, "a");
        List<Long> sizes = new ArrayList<>();
        for (int round = 100; round < 400; round++) {
            rig.declare("s", "k" + round, "id > " + round);
            sizes.add(rig.h.machine.capture().sizeBytes());
        }
        assertThat(sizes.get(299)).isLessThan(sizes.get(20) + 32);
        assertThat(rig.drain(rig.join("s", 1))).containsExactly(1L);
    }

    @Test
    void aStreamAppliesTheNewMatchFromThePositionOnAndIgnoresTheScanOfTheOldOne() {
        DeclaringRig rig = new DeclaringRig("stream");
        rig.declare("s", "a", "");
        Taker taker = rig.join("s", 10);
        rig.publish(0, "b", "a");
        assertThat(rig.drain(taker)).containsExactly(2L);
        rig.publish(0, "b", "a");
        // Two requests in one entry give the second one the round that the next entry would start with.
        ShardCommand stop = new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.PAUSE, "s")
                .forGroup(TENANT, GROUP);
        ShardCommand start = new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.RESUME, "s")
                .forGroup(TENANT, GROUP);
        rig.h.apply(stop, start, stop, start);
        List<ShardCommand> stale = TestSelectorScanner.answers(rig.h, 10);
        assertThat(SelectorScanCommand.read(new PayloadReader(stale.get(0))).round())
                .isEqualTo(rig.h.index + 1);
        assertThat(rig.survey("s"))
                .extracting(MatchSurvey::scans, MatchSurvey::unread)
                .containsExactly(true, 2L);

        rig.declare("s", "*", "");
        stale.forEach(rig.clients::apply);

        assertThat(rig.drain(taker)).containsExactly(3L, 4L);
    }

    @Test
    void removingAnXpathDeliversTheMessagesThatItHadNotJudgedYet() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "#", "id > 1 AND XPATH '/order'");
        Taker taker = rig.join("s", 10);
        rig.publish(0, "a", "a");
        List<ShardCommand> stale = TestSelectorScanner.answers(rig.h, 10);

        rig.declare("s", "#", "id > 0");
        stale.forEach(rig.clients::apply);
        assertThat(rig.drain(taker)).containsExactly(2L);

        rig.declare("s", "#", "XPATH '/order'");
        rig.publish(0, "a");
        assertThat(rig.drain(taker)).isEmpty();
        assertThat(rig.stats("s").lag()).isZero();
    }

    @Test
    void aStateQueueAddsTheValuesOfNewKeysAndKeepsUnreadValuesOfFormerKeys() {
        DeclaringRig rig = new DeclaringRig("state");
        rig.declare("s", "a.*", "");
        Taker taker = rig.join("s", 1);
        rig.publish(0, "a.1", "b.1");
        assertThat(rig.drain(taker)).containsExactly(1L);
        rig.declare("s", "#", "");
        assertThat(rig.drain(taker)).containsExactly(2L);

        rig.publish(0, "b.2");
        rig.clients.send(QUEUE, List.of(Spec.deletion(rig.nextId(), "b.1")));
        rig.declare("s", "a.*", "");
        rig.h.restart();
        rig.publish(0, "b.3", "a.2");

        assertThat(rig.drain(taker)).containsExactlyInAnyOrder(3L, 4L, 6L);
    }

    @Test
    void aFilterOfAnMqttTopicChangesInItsOwnSyntax() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.options.put("keySyntax", "mqtt");
        rig.declare("s", "a/b", "");
        rig.publish(0, "a/b", "a/c");
        rig.declare("s", "+/+", "");
        rig.publish(0, "a/c", "$SYS/c", "a.c");
        assertThat(rig.drain(rig.join("s", 10))).containsExactly(1L, 3L);
    }

    @Test
    void aClientThatNamesAFormerMatchJoinsWhileTheSubscriptionIsDeclared() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a", "id > 1");
        rig.declare("s", "b", "");
        rig.declare("s", "#", "");
        rig.h.restart();
        SubscriptionSpec former = new SubscriptionSpec("s", "a", true).withWhere("id>1");

        assertThat(joins(rig, 50, former)).isTrue();
        assertThat(joins(rig, 51, former.withWhere("id > 2"))).isFalse();
        assertThat(joins(rig, 52, new SubscriptionSpec("s", "c", true))).isFalse();
        rig.undeclare("s");
        assertThat(joins(rig, 53, former)).isFalse();
    }

    private static boolean joins(DeclaringRig rig, long sender, SubscriptionSpec spec) {
        return !Harness.only(rig.h.apply(rig.h.subscribe(sender, QUEUE, 1, spec)), ShardEvent.Subscribed.class)
                .isEmpty();
    }

    @Test
    void anUndeletedSubscriptionHasTheBacklogOfBothFilters() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a", "");
        rig.publish(0, "a");
        rig.publish(1_000, "a");
        rig.declare("s", "b", "");
        rig.publish(0, "b");
        rig.undeclare("s");
        long deletion = rig.softDelete("s");
        rig.clients.pass(2_000);
        rig.h.restart();
        rig.undelete(deletion, "s");
        rig.publish(0, "a", "b");
        rig.clients.pass(1);

        assertThat(rig.drain(rig.join("s", 10))).containsExactlyInAnyOrder(1L, 2L, 3L, 5L);
        rig.deleteQueueAndCheckLedger();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "work"})
    void theBacklogOfBothFiltersSurvivesAChangeOfType(String form) {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.options.put("defaultSubscription", "s");
        rig.declare("s", "a", "");
        Taker taker = rig.join("s", 1);
        rig.publish(0, "a", "a", "b");
        rig.declare("s", "#", "");
        rig.publish(0, "b");
        rig.undeclare("s");
        rig.options.put("form", form);
        rig.define();
        rig.publish(0, "c");

        assertThat(rig.drain(taker)).containsExactly(1L, 2L, 4L, 5L);
        rig.deleteQueueAndCheckLedger();
    }

    @ParameterizedTest
    @CsvSource({"topic, a, ''", "stream, a, ''", "topic, '#', XPATH '/order'", "stream, '#', id > 5"})
    void theSubscriptionOfAFormerWorkQueueKeepsAllMessagesUntilALaterChange(String form, String filter, String where) {
        DeclaringRig rig = new DeclaringRig("work");
        rig.define();
        rig.publish(0, "a", "b");
        rig.options.putAll(Map.of("form", form, "defaultSubscription", "s"));
        rig.declare("s", filter, where);
        rig.define();
        rig.publish(0, "c");

        Taker taker = rig.join("s", 10);
        assertThat(rig.drain(taker)).containsExactly(1L, 2L, 3L);
        assertThat(rig.h.stats(QUEUE).ready()).as("retained").isEqualTo(form.equals("stream") ? 3 : 0);

        rig.declare("s", "b", "");
        rig.publish(0, "a", "b");
        assertThat(rig.drain(taker)).containsExactly(5L);
        rig.deleteQueueAndCheckLedger();
    }

    /** A shard that was unavailable gets the changes of two requests in one definition. */
    @Test
    void aTopicThatBecomesAStreamWithANarrowerFilterRetainsItsBacklog() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "#", "");
        rig.publish(0, "a", "b");
        rig.options.put("form", "stream");
        rig.declare("s", "a", "");

        assertThat(rig.drain(rig.join("s", 10))).containsExactly(1L);
        assertThat(rig.h.stats(QUEUE).ready()).as("retained").isEqualTo(2);
        rig.deleteQueueAndCheckLedger();
    }

    @Test
    void aFilterChangesTogetherWithTheTypeState() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.declare("s", "a", "");
        rig.options.put("form", "state");
        rig.declare("s", "#", "");
        rig.publish(0, "b");
        assertThat(rig.drain(rig.join("s", 1))).containsExactly(1L);
    }

    @Test
    void aSubscriptionThatWasCopiedToAnAddedPartitionIsWidenedInPlace() {
        DeclaringRig rig = new DeclaringRig("topic");
        rig.define();
        var topic =
                rig.h.machine.mutableGroups().find(GROUP).queues().find(QUEUE).namedSubscriptions();
        topic.topicSubscriptions().declare(DurablePage.GROWTH, "");
        rig.publish(0, "a", "b");
        topic.topicSubscriptions()
                .copyFromPartitionZero(new DurablePage.Durable("s", "a", "", 0, false), (code, why) -> {});
        assertThat(rig.survey("s").scans()).isTrue();

        rig.declare("s", "*", "");
        rig.publish(0, "c", "c.d");

        assertThat(rig.drain(rig.join("s", 10))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void atFormat5AFilterStaysAndTheSurveyObjects() {
        DeclaringRig rig = new DeclaringRig("topic", 5);
        rig.declare("s", "a", "");
        rig.declare("s", "#", "");
        assertThat(rig.stats("s").filter()).isEqualTo("a");
        assertThat(rig.survey("s").obstacle()).contains("format version 6");
    }
}
