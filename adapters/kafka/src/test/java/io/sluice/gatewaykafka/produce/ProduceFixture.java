package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.QueueView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;

/** Produce on a real gateway and machine. An outcome is Kafka's first offset, or the name of an error. */
abstract class ProduceFixture {
    static final long PLAIN = -1;
    static final String RETRY = "NOT_ENOUGH_REPLICAS";
    static final QueueAddress TOPIC = QueueAddress.of("kafka/t");

    KafkaRig rig = new KafkaRig();
    KafkaRig.Client client = rig.logIn();
    private Uuid lastId = Uuid.ZERO_UUID;

    @BeforeEach
    void makeTopic() {
        makeTopic(Map.of());
    }

    void makeTopic(Map<String, String> configs) {
        rig.node.admin.create(null, TOPIC, TopicConfigs.ofNew("t", 2, configs, "m"));
    }

    void limitToTheFreePlan() {
        limit(100, 200);
    }

    void limit(int perSecond, int burst) {
        rig = new KafkaRig(new AdapterRig(true));
        rig.node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(perSecond, burst));
        makeTopic();
        client = rig.logIn();
    }

    void changeLimit(int perSecond, boolean reject) {
        rig.node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(perSecond, 2L * perSecond), reject);
        rig.node.tenants.rules(AdapterRig.ACME);
    }

    static MemoryRecords records(long id, int epoch, int sequence, int count) {
        SimpleRecord[] all = IntStream.range(sequence, sequence + count)
                .mapToObj(i -> new SimpleRecord(
                        AdapterRig.NOW_MS, ByteBuffer.allocate(32).putInt(i).array()))
                .toArray(SimpleRecord[]::new);
        return id == PLAIN
                ? MemoryRecords.withRecords(Compression.NONE, all)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, id, (short) epoch, sequence, all);
    }

    /** With one batch for each partition from 0 on. */
    ProduceRequestData request(MemoryRecords... batches) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setTopicId(topicId())
                        .setPartitionData(IntStream.range(0, batches.length)
                                .mapToObj(i ->
                                        new PartitionProduceData().setIndex(i).setRecords(batches[i]))
                                .toList()));
        return request;
    }

    /** That of the topic now, or the last one while there is none. */
    Uuid topicId() {
        QueueView topic = rig.node
                .tenants
                .tenant(AdapterRig.ACME)
                .groups()
                .get("kafka")
                .queues()
                .get("t");
        lastId = topic == null ? lastId : new Uuid(0x536c_7569_6365_0000L, topic.lastingId());
        return lastId;
    }

    void send(long id, int count, int... sequences) {
        for (int sequence : sequences) {
            client.send(request(records(id, 0, sequence, count)));
        }
    }

    List<Object> outcomes() {
        List<Object> all = new ArrayList<>();
        while (client.hasAnswer()) {
            for (PartitionProduceResponse each : partitions()) {
                all.add(
                        each.errorCode() == 0
                                ? (Object) (int) each.baseOffset()
                                : Errors.forCode(each.errorCode()).name());
            }
        }
        return all;
    }

    List<PartitionProduceResponse> partitions() {
        return client.answer(ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }

    List<Object> outcomesAfter(long ms) {
        rig.node.time.pass(ms);
        return outcomes();
    }
}
