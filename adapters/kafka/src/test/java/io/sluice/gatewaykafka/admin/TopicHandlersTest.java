package io.sluice.gatewaykafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class TopicHandlersTest {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final int SET = 0;
    private static final int DELETE = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    private final KafkaRig rig = new KafkaRig();
    private final FakeQueueAdmin admin = rig.node.admin;
    private KafkaRig.Client client = rig.logIn();

    @Test
    void metadataMakesATopicOfAnyNameInEachVersion() {
        Broker second = new Broker(2, "127.0.0.1", 9102, "b");
        rig.cluster.set(new Brokers(List.of(FixedCluster.SELF, second), List.of(second), List.of(List.of(1, 2, 3))));
        List<String> names = new ArrayList<>();
        for (int version : KafkaRig.versions(KafkaApi.METADATA)) {
            String name = List.of("__Mixed", ".dot", "x".repeat(248)).get(version % 3) + Integer.toHexString(version);
            names.add(name);
            var partition = client.ask(naming(name), version, MetadataResponseData.class)
                    .topics()
                    .find(name)
                    .partitions()
                    .get(0);
            assertThat(partition.leaderId()).isEqualTo(2);
            assertThat(partition.replicaNodes()).containsExactly(2, 1, 3);
            assertThat(partition.isrNodes()).containsExactly(2, 1);
            var all = new MetadataRequestData().setTopics(version == 0 ? List.of() : null);
            assertThat(client.ask(all, version, MetadataResponseData.class)
                            .topics()
                            .valuesList())
                    .extracting(MetadataResponseTopic::name)
                    .containsExactlyInAnyOrderElementsOf(names);
        }
    }

    @Test
    void aTopicKeepsItsIdUntilItIsMadeAgain() {
        Uuid first = idOf("t");
        assertThat(grow("t", 5, 1)).isEqualTo(Errors.NONE);
        assertThat(idOf("t")).isEqualTo(first);
        assertThat(delete("t", 3)).isEqualTo(Errors.NONE);
        assertThat(List.of(first, idOf("t"), idOf("u")))
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(Uuid.RESERVED);
        assertThat(idOf("a b")).isEqualTo(Uuid.ZERO_UUID);
    }

    @Test
    void aNewTopicIsAnsweredWithItsIdPartitionsAndConfigs() {
        for (boolean validateOnly : List.of(true, false)) {
            var request =
                    making(topic("t", "retention.ms=5").setNumPartitions(3)).setValidateOnly(validateOnly);
            var made =
                    client.ask(request, CreateTopicsResponseData.class).topics().find("t");
            assertThat(made.topicId()).isEqualTo(validateOnly ? Uuid.ZERO_UUID : idOf("t"));
            assertThat(made.numPartitions()).isEqualTo(3);
            assertThat(made.replicationFactor()).isOne();
            assertThat(made.configs())
                    .extracting(config -> config.name() + "=" + config.value() + " " + config.configSource())
                    .contains("retention.ms=5 1", "cleanup.policy=delete 5");
        }
    }

    @Test
    void aTopicIsDescribedAndDeletedByItsId() {
        Uuid id = idOf("t");
        admin.makeQueue("kafka/secret", Map.of("form", "stream"));
        Uuid secret = KafkaRig.id(
                rig.node.tenants.tenant("acme").group("kafka").queues().get("secret"));
        assertThat(describe(id)).isEqualTo("t NONE");
        assertThat(delete("t", id)).isEqualTo("t INVALID_REQUEST");

        client = rig.logIn("acme", "key-of-acme");
        assertThat(delete(null, id)).isEqualTo("t TOPIC_AUTHORIZATION_FAILED");
        assertThat(List.of(describe(secret), delete(null, secret))).containsOnly("null TOPIC_AUTHORIZATION_FAILED");

        client = rig.logIn();
        assertThat(delete(null, id)).isEqualTo("t NONE");
        Uuid second = idOf("t");
        assertThat(List.of(describe(id), delete(null, id))).containsOnly("null UNKNOWN_TOPIC_ID");
        assertThat(describe(second)).isEqualTo("t NONE");
    }

    @Test
    void aDeletionByIdThatWaitsSparesTheNextTopicOfThatName() {
        Uuid id = idOf("t");
        fail(ErrorCode.THROTTLED);
        client.send(deleting(null, id));
        admin.makeQueue("kafka/t", Map.of("form", "stream"));
        assertThat(deleted(id)).isEqualTo("t UNKNOWN_TOPIC_ID");
        assertThat(delete("t", 6)).isEqualTo(Errors.NONE);
    }

    @Test
    void theTableOfSettingsHasExactlyTheConfigsThatAreAccepted() {
        assertThat(acceptedNames("topic config"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(KafkaConfig.values()).map(KafkaConfig::key).toList());
        assertThat(acceptedNames("broker config"))
                .containsExactlyInAnyOrderElementsOf(
                        BrokerConfig.ALL.stream().map(BrokerConfig::key).toList());
    }

    private static List<String> acceptedNames(String heading) {
        return SettingTable.KAFKA.scope(heading).rows().stream()
                .filter(row -> row.treatment() != SettingTable.Treatment.REFUSED)
                .flatMap(row -> row.names().stream())
                .filter(name -> name.matches("[a-z0-9.]+"))
                .toList();
    }

    @Test
    void reportsOnlyTheStoredSettingsThatHaveNoEffect() {
        rig.cluster.set(new Brokers(List.of(FixedCluster.SELF), List.of(FixedCluster.SELF), List.of(List.of(1, 2, 3))));
        CreatableTopic usual = topic(
                "usual", "segment.ms=5", "retention.ms=5", "min.insync.replicas=2", "remote.storage.enable=FALSE");
        assertThat(create(usual.setReplicationFactor((short) 3))).isEqualTo(Errors.NONE);
        client.ask(making(topic("dry", "compression.type=lz4")).setValidateOnly(true), CreateTopicsResponseData.class);
        assertThat(create(topic("bad", "compression.type=lz4", "no.such=1"))).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(edit(TOPIC, "usual", DELETE, "max.compaction.lag.ms", "")).isEqualTo(Errors.NONE);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        create(topic("t", "compression.type=lz4", "min.insync.replicas=3"));
        edit(TOPIC, "usual", SET, "max.compaction.lag.ms", "60000");
        edit(TOPIC, "usual", SET, "compression.type", "zstd");
        CreatableTopic placed = topic("placed").setReplicationFactor((short) -1);
        placed.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setBrokerIds(List.of(1)));
        create(placed);

        assertThat(rig.node.ignoredSettings())
                .containsExactly(
                        "compression.type=lz4 on kafka/t",
                        "compression.type=zstd for a tenant without compression on kafka/usual",
                        "max.compaction.lag.ms on kafka/usual",
                        "min.insync.replicas above the majority on kafka/t",
                        "replica assignment on kafka/placed",
                        "replication factor above the shard's replicas on kafka/t");
    }

    @Test
    void theDocumentationOfAConfigSaysThatItHasNoEffect() {
        create(topic("t", "compression.type=gzip"));

        assertThat(documentation(TOPIC, "t", "compression.type")).contains("=gzip' has no effect", "Use `zstd`");
        assertThat(documentation(TOPIC, "t", "segment.ms")).contains("has no effect");
        assertThat(documentation(TOPIC, "t", "retention.ms")).isNull();
        assertThat(documentation(BROKER, "1", "log.roll.ms")).contains("has no effect");
        assertThat(documentation(BROKER, "1", "default.replication.factor")).contains("the replicas of its shard");
    }

    private String documentation(byte type, String name, String key) {
        var request = new DescribeConfigsRequestData().setIncludeDocumentation(true);
        request.resources()
                .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(type)
                        .setResourceName(name)
                        .setConfigurationKeys(List.of(key)));
        var described = client.ask(request, DescribeConfigsResponseData.class).results();
        return described.get(0).configs().get(0).documentation();
    }

    private Uuid idOf(String name) {
        return client.ask(naming(name), 10, MetadataResponseData.class)
                .topics()
                .find(name)
                .topicId();
    }

    @Test
    void metadataSaysWhyATopicIsMissing() {
        admin.makeQueue("kafka/jobs", Map.of());
        assertThat(use("jobs")).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(delete("jobs", 3)).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(use("a b")).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(use("__consumer_offsets")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        fail(ErrorCode.QUOTA_EXCEEDED);
        assertThat(use("full")).isEqualTo(Errors.POLICY_VIOLATION);
        admin.queueFaults.add(Promise.<Verdict>promise().future());
        assertThat(use("slow")).isEqualTo(Errors.LEADER_NOT_AVAILABLE);

        client = rig.logIn("acme", "key-of-acme");
        assertThat(use("new")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(use("secret")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(create(topic("new"))).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(edit(BROKER, "", SET, "num.partitions", "4")).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void aTopicIsMadeChangedAndDeletedInEachVersion() {
        for (int step = 0; step < 6; step++) {
            client.ask(making(topic("t", "retention.ms=5")), 2 + step, CreateTopicsResponseData.class);
            assertThat(overrides("t", 1 + step % 4)).isEqualTo(Map.of("retention.ms", "5"));
            assertThat(grow("t", 5, step % 4)).isEqualTo(Errors.NONE);
            assertThat(grow("t", 5, step % 4)).isEqualTo(Errors.INVALID_PARTITIONS);

            var resource = new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(TOPIC)
                    .setResourceName("t");
            resource.configs()
                    .add(new AlterConfigsRequestData.AlterableConfig()
                            .setName("flush.ms")
                            .setValue("7"));
            var replace = new AlterConfigsRequestData();
            replace.resources().add(resource);
            client.ask(replace, step % 3, AlterConfigsResponseData.class);
            assertThat(overrides("t", 1 + step % 4)).isEqualTo(Map.of("flush.ms", "7"));
            assertThat(option("t", QueueOption.MAX_AGE_MS)).isEqualTo(604_800_000);

            assertThat(delete("t", 1 + step)).isEqualTo(Errors.NONE);
            assertThat(delete("t", 1 + step)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    @Test
    void retentionHoldsOnlyUnderThePolicyDelete() {
        create(topic("t", "cleanup.policy=compact", "retention.ms=0", "retention.bytes=1", "segment.bytes=2000000"));
        assertThat(bounds("t")).containsExactly(true, 0L, 0L);
        assertThat(option("t", QueueOption.MAX_MESSAGES)).isEqualTo(1_000_000_000_000L);
        edit(TOPIC, "t", APPEND, "cleanup.policy", "delete");
        assertThat(bounds("t")).containsExactly(true, 1L, 2_000_000L);
        assertThat(overrides("t", 3)).containsEntry("retention.ms", "0").containsEntry("retention.bytes", "1");
        edit(TOPIC, "t", SUBTRACT, "cleanup.policy", "compact");
        edit(TOPIC, "t", DELETE, "retention.bytes", "");
        for (long endless : List.of(-1L, Long.MAX_VALUE)) {
            edit(TOPIC, "t", SET, "retention.ms", "" + endless);
            assertThat(bounds("t")).containsExactly(false, 0L, 0L);
            assertThat(overrides("t", 3)).containsEntry("retention.ms", "" + endless);
        }
    }

    @Test
    void aStreamOfTheAdminApiShowsAndKeepsItsRetention() {
        admin.makeQueue("kafka/t", Map.of("form", "stream", "overflow", "drop-oldest", "maxBytes", 1000L));
        assertThat(overrides("t", 3)).isEqualTo(Map.of("retention.ms", "-1", "retention.bytes", "1000"));
        assertThat(edit(TOPIC, "t", SET, "flush.ms", "1")).isEqualTo(Errors.NONE);
        assertThat(bounds("t")).containsExactly(false, 0L, 1000L);
    }

    @Test
    void badValuesAreRefusedWithTheirCause() {
        for (String config : List.of(
                "no.such=1",
                "retention.ms=soon",
                "retention.ms=-2",
                "cleanup.policy=keep",
                "min.cleanable.dirty.ratio=NaN")) {
            var result = client.ask(making(topic("t", config)), CreateTopicsResponseData.class)
                    .topics()
                    .find("t");
            assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
            assertThat(result.errorMessage()).contains(config.substring(0, config.indexOf('=')));
        }
        assertThat(create(topic("t").setNumPartitions(0))).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(create(topic("t").setNumPartitions(257))).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(create(topic("t").setReplicationFactor((short) 0))).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        assertThat(create(topic("t"), topic("t"))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(create(topic("t"))).isEqualTo(Errors.NONE);
        assertThat(edit(TOPIC, "t", DELETE, "no.such", "")).isEqualTo(Errors.NONE);
        assertThat(edit(TOPIC, "t", APPEND, "retention.ms", "1")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(edit(BROKER, "1", SET, "log.retention.ms", "-1")).isEqualTo(Errors.INVALID_CONFIG);
    }

    @Test
    void aQueueGroupChoosesHowTopicsAreMade() {
        edit(BROKER, "", SET, "num.partitions", "4");
        use("used");
        edit(BROKER, "1", SET, "auto.create.topics.enable", "false");
        create(topic("made"));

        assertThat(option("used", QueueOption.PARTITIONS)).isEqualTo(4);
        assertThat(option("made", QueueOption.PARTITIONS)).isEqualTo(4);
        assertThat(use("other")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void aChangeIsRepeatedUntilItsTimeIsOver() {
        fail(ErrorCode.THROTTLED);
        fail(ErrorCode.UNAVAILABLE);
        assertThat(create(topic("t"))).isEqualTo(Errors.NONE);
        fail(ErrorCode.UNAVAILABLE);
        fail(ErrorCode.NOT_FOUND);
        assertThat(delete("t", 3)).as("its first attempt has deleted it").isEqualTo(Errors.NONE);
        IntStream.range(0, 100).forEach(each -> fail(ErrorCode.UNAVAILABLE));
        assertThat(create(topic("u"))).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void aNodeThatLagsChangesATopicThatItDidNotKnow() {
        fail(ErrorCode.ALREADY_EXISTS);
        rig.node.time.after(
                10,
                () -> admin.makeQueue("kafka/t", Map.of("form", "stream", "overflow", "drop-oldest", "compact", true)));

        assertThat(edit(TOPIC, "t", SET, "retention.ms", "5")).isEqualTo(Errors.NONE);
        assertThat(bounds("t")).containsExactly(true, 0L, 0L);
    }

    private void fail(ErrorCode code) {
        admin.queueFaults.add(FakeQueueAdmin.refused(code));
    }

    private <T> T await(Class<T> response) {
        for (int ms = 0; !client.hasAnswer() && ms < 30_000; ms += 100) {
            rig.node.time.pass(100);
        }
        return client.answer(response);
    }

    private <T> T option(String queue, QueueOption<T> option) {
        return rig.node
                .tenants
                .tenant("acme")
                .group("kafka")
                .queues()
                .get(queue)
                .options()
                .get(option);
    }

    private List<Object> bounds(String queue) {
        return List.of(
                option(queue, QueueOption.COMPACT),
                option(queue, QueueOption.MAX_AGE_MS),
                option(queue, QueueOption.MAX_BYTES));
    }

    private static MetadataRequestData naming(String name) {
        return new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)));
    }

    private Errors use(String name) {
        client.send(naming(name));
        return Errors.forCode(
                await(MetadataResponseData.class).topics().find(name).errorCode());
    }

    private static CreatableTopic topic(String name, String... configs) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) 7);
        for (String config : configs) {
            String[] parts = config.split("=", 2);
            topic.configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName(parts[0])
                            .setValue(parts[1]));
        }
        return topic;
    }

    private static CreateTopicsRequestData making(CreatableTopic... topics) {
        var request = new CreateTopicsRequestData();
        request.topics().addAll(List.of(topics));
        return request;
    }

    private Errors create(CreatableTopic... topics) {
        client.send(making(topics));
        return Errors.forCode(await(CreateTopicsResponseData.class)
                .topics()
                .find(topics[0].name())
                .errorCode());
    }

    private Errors delete(String name, int version) {
        client.send(
                version < 6
                        ? new DeleteTopicsRequestData().setTopicNames(List.of(name))
                        : deleting(name, Uuid.ZERO_UUID),
                version);
        return Errors.forCode(
                await(DeleteTopicsResponseData.class).responses().find(name).errorCode());
    }

    private static DeleteTopicsRequestData deleting(String name, Uuid id) {
        return new DeleteTopicsRequestData()
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState()
                        .setName(name)
                        .setTopicId(id)));
    }

    /** The name and the error in the answer. */
    private String deleted(Uuid id) {
        var result =
                await(DeleteTopicsResponseData.class).responses().iterator().next();
        assertThat(result.topicId()).isEqualTo(id);
        return result.name() + " " + Errors.forCode(result.errorCode());
    }

    private String delete(String name, Uuid id) {
        client.send(deleting(name, id));
        return deleted(id);
    }

    private String describe(Uuid id) {
        var request = naming(null);
        request.topics().get(0).setTopicId(id);
        var topic = client.ask(request, MetadataResponseData.class)
                .topics()
                .iterator()
                .next();
        assertThat(topic.topicId()).isEqualTo(id);
        return topic.name() + " " + Errors.forCode(topic.errorCode());
    }

    private Errors grow(String name, int count, int version) {
        var request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(name)
                        .setCount(count)
                        .setAssignments(null));
        client.send(request, version);
        return Errors.forCode(
                await(CreatePartitionsResponseData.class).results().get(0).errorCode());
    }

    private Errors edit(byte type, String name, int operation, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setConfigOperation((byte) operation)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        client.send(request);
        return Errors.forCode(await(IncrementalAlterConfigsResponseData.class)
                .responses()
                .get(0)
                .errorCode());
    }

    private Map<String, String> overrides(String name, int version) {
        var request = new DescribeConfigsRequestData().setIncludeSynonyms(true);
        request.resources()
                .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(name));
        return client.ask(request, version, DescribeConfigsResponseData.class).results().get(0).configs().stream()
                .filter(config -> config.configSource() == 1)
                .collect(Collectors.toMap(config -> config.name(), config -> config.value()));
    }
}
