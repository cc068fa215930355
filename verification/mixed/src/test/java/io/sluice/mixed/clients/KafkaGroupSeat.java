package io.sluice.mixed.clients;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/** A connection's membership in a group with {@code group.protocol=consumer}. */
final class KafkaGroupSeat {
    private static final String GROUP = "members";

    private final KafkaClient client;
    private final String memberId = UUID.randomUUID().toString();
    private List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned = List.of();
    private int epoch;

    KafkaGroupSeat(KafkaClient client) {
        this.client = client;
    }

    private ConsumerGroupHeartbeatRequestData request() {
        return new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId(memberId);
    }

    /** Returns the partitions that it owns now. After an error, the next call joins again. */
    List<Integer> heartbeat(String topic) throws IOException {
        var request = request()
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(owned);
        var answer = (ConsumerGroupHeartbeatResponseData) client.ask(request, 1).data();
        epoch = answer.errorCode() == 0 ? answer.memberEpoch() : 0;
        if (epoch == 0) {
            owned = List.of();
        } else if (answer.assignment() != null) {
            owned = answer.assignment().topicPartitions().stream()
                    .map(each -> new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                            .setTopicId(each.topicId())
                            .setPartitions(each.partitions()))
                    .toList();
        }
        return owned.stream().flatMap(each -> each.partitions().stream()).toList();
    }

    void commit(OffsetCommitRequestData offsets) throws IOException {
        client.ask(offsets.setGroupId(GROUP).setMemberId(memberId).setGenerationIdOrMemberEpoch(epoch), 9);
    }

    void leave() throws IOException {
        if (epoch != 0) {
            client.ask(request().setMemberEpoch(-1), 1);
        }
    }
}
