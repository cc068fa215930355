package io.sluice.jet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.EventTimePolicy;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.test.TestOutbox;
import com.hazelcast.jet.core.test.TestProcessorContext;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stages restore a snapshot that is newer than what Sluice has. */
@ExtendWith(SluiceExtension.class)
@Timeout(120)
final class RestoredStagesIT {
    private static final String STREAM = "{\"form\": \"stream\"}";

    private final TestOutbox outbox = new TestOutbox(new int[] {100}, 10);
    private final List<Processor> stages = new ArrayList<>();
    private Tenant tenant;
    private SluiceClient client;

    @BeforeEach
    void prepare(Tenant given) throws IOException {
        tenant = given;
        tenant.createQueue("g/log", STREAM);
        tenant.createQueue("g/positions", "{\"form\": \"state\"}");
        client = tenant.connect();
    }

    @AfterEach
    void closeStages() throws Exception {
        for (Processor stage : stages) {
            stage.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5})
    void theSourceNoticesAStreamThatWasMadeAgain(int newCount, LocalCluster nodes) throws Exception {
        fill(3);
        ReadingProcessor first = source();
        read(first, 3);
        Map.Entry<Object, Object> saved = snapshot(first);
        fill(1);
        ReadingProcessor second = source();
        second.restoreFromSnapshot(saved.getKey(), saved.getValue());
        assertThat(read(second, 1)).map(SluiceRecord::offset).containsExactly(4L);
        closeStages();

        nodes.node(0).admin("DELETE", "/v1/tenants/" + tenant.name() + "/groups/g/queues/log", "");
        tenant.createQueue("g/log", STREAM);
        fill(newCount);
        ReadingProcessor third = source();
        third.restoreFromSnapshot(saved.getKey(), saved.getValue());
        assertThatThrownBy(() -> read(third, 1))
                .isInstanceOf(JetException.class)
                .hasMessageContaining("was recreated");
    }

    /** @param checkpoint as it was before the first transaction, or before it was made */
    @ParameterizedTest
    @ValueSource(strings = {"token ", ""})
    void theSinkPublishesItsSavedRecordsOnceAfterATransactionVanished(String checkpoint) throws Exception {
        PublishingProcessor sink = sink();
        sink.tryProcess(0, SluiceRecord.of("", "first"));
        snapshot(sink);
        sink.snapshotCommitPrepare();
        sink.snapshotCommitFinish(true);
        sink.tryProcess(0, SluiceRecord.of("", "saved"));
        Map.Entry<Object, Object> saved = snapshot(sink);
        closeStages();
        client.transaction()
                .publish("g/positions", Message.of(checkpoint).withKey((String) saved.getKey()))
                .commit()
                .join();

        sink().restoreFromSnapshot(saved.getKey(), saved.getValue());
        sink().restoreFromSnapshot(saved.getKey(), saved.getValue());

        fill(1);
        assertThat(read(source(), 3)).map(SluiceRecord::text).containsExactly("first", "saved", "same");
    }

    @Test
    void theSourceRefusesThePlainNameOfPartitions(LocalCluster nodes) throws Exception {
        nodes.node(0)
                .admin(
                        "PUT",
                        "/v1/tenants/" + tenant.name() + "/groups/g/queues/log?force=true",
                        "{\"form\":\"stream\",\"partitions\":2}");
        client.publisher("g~1").publish("log", Message.of("x")).join();
        assertThatThrownBy(() -> read(source(), 1)).hasMessageContaining("g~1/log");
    }

    @Test
    void theSourcePassesAbortedRecordsAlsoAfterARestore() throws Exception {
        fill(1);
        ReadingProcessor first = source();
        read(first, 1);
        Map.Entry<Object, Object> saved = snapshot(first);
        abortOne();
        fill(1);
        assertThat(read(first, 1)).map(SluiceRecord::offset).containsExactly(3L);

        ReadingProcessor second = source();
        second.restoreFromSnapshot(saved.getKey(), saved.getValue());
        assertThat(read(second, 1)).map(SluiceRecord::offset).containsExactly(3L);
    }

    private void abortOne() throws Exception {
        Map<String, Object> settings = tenant.kafkaProperties();
        settings.compute(
                "sasl.jaas.config", (name, login) -> String.valueOf(login).replace("\" password", "/g\" password"));
        settings.put("transactional.id", "writer");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("log", "aborted")).get();
            producer.abortTransaction();
        }
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            client.transaction().publish("g/log", Message.of("same")).commit().join();
        }
    }

    private ReadingProcessor source() throws Exception {
        return started(new ReadingProcessor(
                new MemberClient(tenant::options), "g/log", "earliest", EventTimePolicy.noEventTime()));
    }

    private PublishingProcessor sink() throws Exception {
        return started(new PublishingProcessor(new MemberClient(tenant::options), "g/log", "g/positions"));
    }

    private <T extends Processor> T started(T stage) throws Exception {
        stages.add(stage);
        stage.init(outbox, new TestProcessorContext().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE));
        return stage;
    }

    private Map.Entry<Object, Object> snapshot(Processor stage) {
        assertThat(stage.saveToSnapshot()).isTrue();
        return outbox.snapshotQueue().remove();
    }

    private List<SluiceRecord> read(ReadingProcessor source, int count) {
        outbox.queue(0).clear();
        Eventually.holds(count + " records", () -> {
            source.complete();
            return outbox.queue(0).size() >= count;
        });
        return List.copyOf(outbox.<SluiceRecord>queue(0));
    }
}
