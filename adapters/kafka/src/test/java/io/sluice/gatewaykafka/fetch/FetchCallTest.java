package io.sluice.gatewaykafka.fetch;

import static io.sluice.gatewaykafka.fetch.FetchRig.error;
import static io.sluice.gatewaykafka.fetch.FetchRig.first;
import static io.sluice.gatewaykafka.fetch.FetchRig.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** What a Fetch answers, and when. */
class FetchCallTest {
    @Test
    void everyVersionReadsFromTheMiddleOfABatch() {
        FetchRig rig = new FetchRig(Map.of("maxMessages", 4L));
        rig.produce(0, 3, 10);
        rig.produce(0, 2, 10);
        for (int version : KafkaRig.versions(KafkaApi.FETCH)) {
            rig.consumer.send(rig.from(2).setIsolationLevel((byte) (version % 2)), version);
            FetchResponseData response = rig.answer();
            assertThat(offsets(response, 0)).containsExactly(2L, 3L, 4L);
            assertThat(List.of(first(response).highWatermark(), first(response).lastStableOffset()))
                    .containsOnly(5L);
            assertThat(first(response).logStartOffset()).isEqualTo(version == KafkaApi.FETCH.minVersion ? -1 : 1);
        }
    }

    @Test
    void reportsTheRackOfAConsumer() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 1, 10);
        rig.fetch(rig.from(0));
        assertThat(rig.node.ignoredSettings()).isEmpty();

        assertThat(offsets(rig.fetch(rig.from(0).setRackId("eu-1a")), 0)).containsExactly(0L);
        assertThat(rig.node.ignoredSettings()).containsExactly("client.rack on ");
    }

    @Test
    void waitsUntilAllShardsTogetherHaveTheMinimum() {
        FetchRig rig = new FetchRig(Map.of("partitions", 2L));
        rig.place(1, 1);
        rig.consumer.send(rig.from(0, 0).setMinBytes(10_000).setMaxWaitMs(60_000));
        rig.node.time.pass(2_300);
        rig.produce(0, 1, 6_000);
        rig.node.time.pass(100);
        assertThat(rig.consumer.hasAnswer()).isFalse();
        rig.produce(1, 1, 4_500);
        FetchResponseData response = rig.answer();
        assertThat(List.of(offsets(response, 0), offsets(response, 1))).containsOnly(List.of(0L));
        // The shared wait at the other shard stays open for the next fetch.
        rig.node.time.pass(StreamRead.MAX_WAIT_MS);
        assertThat(rig.node.reads.chargedBytes).isZero();
    }

    @Test
    void aPausedTopicGivesNoRecordsAndNoErrorUntilItIsResumed() {
        FetchRig rig = new FetchRig(Map.of("partitions", 2L));
        List<StreamRead> reads = new ArrayList<>();
        rig.consumer.send(rig.from(0, 0).setMaxWaitMs(3_000));
        rig.make(Map.of("partitions", 2L, "paused", true));
        rig.produce(0, 2, 10);
        rig.produce(1, 1, 10);
        rig.node.reads.beforeEach = reads::add;
        rig.node.time.pass(2_900);
        assertThat(rig.consumer.hasAnswer()).isFalse();
        assertThat(reads).hasSizeLessThan(8);

        rig.node.time.pass(200);
        FetchResponseData paused = rig.answer();
        assertThat(List.of(error(paused, 0), error(paused, 1))).containsOnly(Errors.NONE);
        assertThat(first(paused).records().sizeInBytes()).isZero();
        assertThat(first(paused).highWatermark()).isEqualTo(2);
        assertThat(rig.list(0, KafkaApi.LIST_OFFSETS.maxVersion).offset()).isZero();

        rig.consumer.send(rig.from(0).setMaxWaitMs(60_000));
        rig.make(Map.of("partitions", 2L));
        rig.node.time.pass(20);
        assertThat(offsets(rig.answer(), 0)).containsExactly(0L, 1L);
    }

    @Test
    void consumersThatShareAWaitKeepTheirOwnMinimumAndTimeout() {
        FetchRig rig = new FetchRig(Map.of());
        KafkaRig.Client patient = rig.kafka.logIn();
        KafkaRig.Client brief = rig.kafka.logIn();
        patient.send(rig.from(0).setMinBytes(10_000).setMaxWaitMs(60_000));
        rig.consumer.send(rig.from(0).setMaxWaitMs(60_000));
        brief.send(rig.from(0).setMaxWaitMs(100));
        rig.node.time.pass(100);
        assertThat(first(brief.answer(FetchResponseData.class)).errorCode()).isZero();
        rig.produce(0, 1, 4_000);
        assertThat(offsets(rig.answer(), 0)).containsExactly(0L);
        rig.node.time.pass(50);
        rig.produce(0, 1, 4_000);
        rig.node.time.pass(3_000);
        assertThat(patient.hasAnswer()).isFalse();
        rig.produce(0, 1, 4_000);
        assertThat(offsets(patient.answer(FetchResponseData.class), 0)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aNewFetchDoesNotWaitBehindARequestToALostLeader() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 1, 10);
        rig.node.reads.silentShards.add(0);
        rig.kafka.logIn().send(rig.from(0));
        rig.node.time.pass(600);
        rig.node.reads.silentShards.clear();
        rig.consumer.send(rig.from(0));
        assertThat(offsets(rig.answer(), 0)).containsExactly(0L);
    }

    @Test
    void givesLessThanTheMinimumWhenTheWaitIsOver() {
        FetchRig rig = new FetchRig(Map.of());
        rig.consumer.send(rig.from(0).setMinBytes(10_000));
        rig.produce(0, 1, 10);
        rig.node.time.pass(450);
        assertThat(rig.consumer.hasAnswer()).isFalse();
        rig.node.time.pass(50);
        assertThat(offsets(rig.answer(), 0)).containsExactly(0L);
    }

    @Test
    void onlyTheFirstRecordExceedsTheLimitsAndNoPartitionStarves() {
        FetchRig rig = new FetchRig(Map.of("partitions", 3L));
        rig.produce(0, 100, 100);
        rig.produce(1, 3, 5_000);
        rig.produce(2, 100, 100);
        long[] next = new long[3];
        for (int round = 0; round < 6; round++) {
            FetchRequestData request = rig.from(next).setMaxBytes(1_500);
            request.topics().get(0).partitions().forEach(each -> each.setPartitionMaxBytes(1_000));
            FetchResponseData response = rig.fetch(request);
            long before = Arrays.stream(next).sum();
            for (int i = 0; i < next.length; i++) {
                for (long offset : offsets(response, i)) {
                    assertThat(offset).isEqualTo(next[i]++);
                }
            }
            var sizes = response.responses().get(0).partitions().stream()
                    .mapToInt(each -> each.records().sizeInBytes())
                    .summaryStatistics();
            if (Arrays.stream(next).sum() - before > 1) {
                assertThat(sizes.getMax()).isLessThanOrEqualTo(1_000);
                assertThat(sizes.getSum()).isLessThanOrEqualTo(1_500);
            }
        }
        assertThat(Arrays.stream(next)).allMatch(count -> count >= 2);
        assertThat(offsets(rig.fetch(rig.from(0).setMaxBytes(0)), 0)).containsExactly(0L);
    }

    @Test
    void refusalsComeAtOnce() {
        FetchRig rig = new FetchRig(Map.of("maxMessages", 2L));
        rig.produce(0, 2, 10);
        rig.produce(0, 2, 10);
        for (long offset : new long[] {Long.MIN_VALUE, -1, 1, 5, Long.MAX_VALUE}) {
            rig.consumer.send(rig.from(offset));
            assertThat(error(rig.answer(), 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        }
        rig.consumer.send(rig.from(4, 0));
        assertThat(error(rig.answer(), 1)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        FetchRequestData secret = rig.from(0);
        rig.node.admin.makeQueue("kafka/secret", Map.of("form", "stream"));
        secret.topics().get(0).setTopic("secret").setTopicId(rig.idOf("secret"));
        for (int version : List.of(12, 13)) {
            assertThat(error(rig.kafka.logIn("acme", "key-of-acme").ask(secret, version, FetchResponseData.class), 0))
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        assertThat(rig.fetch(rig.from(4).setSessionId(7).setSessionEpoch(1)).errorCode())
                .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
    }

    @Test
    void aDeposedLeaderNeitherEndsARangeNorNamesAnEnd() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 1, 10);
        rig.node.reads.deposed = true;
        assertThat(error(rig.fetch(rig.from(2)), 0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(rig.list(-1, 5).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        rig.node.time.after(2_000, () -> rig.node.reads.deposed = false);
        assertThat(rig.list(-1, 5).offset()).isEqualTo(1);
    }

    @Test
    void aSilentShardDoesNotStopTheOthers() {
        FetchRig rig = new FetchRig(Map.of("partitions", 2L));
        rig.produce(0, 1, 10);
        rig.place(1, 1);
        rig.node.reads.silentShards.add(1);
        rig.consumer.send(rig.from(0, 0));
        rig.node.time.pass(300);
        FetchResponseData response = rig.answer();
        assertThat(offsets(response, 0)).containsExactly(0L);
        assertThat(error(response, 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void anAnswerEndsBeforeAnEntryThatWasReleasedMeanwhile() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 1, 10);
        rig.produce(0, 1, 10);
        rig.node.reads.released.add(rig.lastPublishIndex);
        rig.produce(0, 1, 10);
        assertThat(offsets(rig.fetch(rig.from(0)), 0)).containsExactly(0L);
        assertThat(first(rig.fetch(rig.from(1))).records().sizeInBytes()).isZero();
        rig.node.reads.released.clear();
        assertThat(offsets(rig.fetch(rig.from(1)), 0)).containsExactly(1L, 2L);
    }

    @Test
    void aReaderIsToldIfRetentionPassesItDuringAFetch() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 5, 10);
        rig.node.reads.beforeEach = read -> {
            if (read.kind() == StreamRead.Kind.READ) {
                rig.apply(new TruncateCommand(rig.queueId(), 3));
            }
        };
        assertThat(error(rig.fetch(rig.from(0)), 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void readersCrossGapsAndReachTheEnd() {
        FetchRig rig = new FetchRig(Map.of("compact", true));
        rig.produce(0, 9, 10);
        rig.drop(0, 2);
        rig.drop(3, 5);
        rig.drop(6, 9);
        assertThat(offsets(rig.fetch(rig.from(0)), 0)).containsExactly(2L, 5L);
        rig.consumer.send(rig.from(6));
        assertThat(((MemoryRecords) first(rig.answer()).records()).firstBatch().nextOffset())
                .isEqualTo(9);
    }

    @Test
    void anOffsetOfAnEarlierTopicOfThatNameIsOutOfRange() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 2, 10);
        FetchRequestData withOldId = rig.from(0);
        assertThat(rig.fetch(withOldId).responses().get(0).topicId()).isEqualTo(rig.id());
        rig.apply(new DeleteQueueCommand(rig.queueId() + 1, rig.queueId()));
        rig.make(Map.of());
        rig.produce(0, 3, 10);
        assertThat(error(rig.fetch(withOldId), 0)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        assertThat(error(rig.fetch(rig.from(2)), 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(offsets(rig.fetch(rig.from(0)), 0)).hasSize(3);
    }

    @Test
    void aWaitForIdlePartitionsDoesNotHoldUpABacklog() {
        FetchRig rig = new FetchRig(Map.of("partitions", 2L));
        rig.produce(1, 100, 100);
        rig.fetch(rig.from(0, 0).setMaxBytes(1_000));
        rig.consumer.send(rig.from(0));
        rig.node.time.pass(20);
        assertThat(offsets(rig.answer(), 0)).isEmpty();
    }
}
