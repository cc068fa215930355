package io.sluice.gatewaypulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.KeySharedMode;
import org.apache.pulsar.common.api.proto.ProducerAccessMode;
import org.apache.pulsar.common.api.proto.ServerError;
import org.junit.jupiter.api.Test;

class ConnectionTest {
    private final PulsarRig rig = new PulsarRig();

    private static BaseCommand metadataOf(String topic, boolean mayBeMissing) {
        return WireClient.command(
                Type.PARTITIONED_METADATA,
                all -> all.setPartitionMetadata()
                        .setTopic(topic)
                        .setRequestId(1)
                        .setMetadataAutoCreationEnabled(mayBeMissing));
    }

    private static String refusalOf(BaseCommand response) {
        return response.getError().getError() + ": " + response.getError().getMessage();
    }

    @Test
    void refusesAWrongTokenAndAnEarlierFormat() {
        assertThat(refusalOf(rig.socket().logIn("any", "acme:wrong"))).startsWith("AuthenticationError");
        assertThat(refusalOf(rig.socket().logIn("any", "no-tenant"))).contains("TENANT:KEY");
        assertThat(refusalOf(new PulsarRig(new AdapterRig(false, 5)).socket().logIn("any", "acme:" + AdapterRig.KEY)))
                .startsWith("ServiceNotReady: not all nodes allow");
    }

    @Test
    void givesEachNamespaceItsOwnQueueGroup() {
        assertThat(Stream.of("t", "a/b/t", "persistent://a/b.c/t-partition-2", "persistent://sluice/jobs/t"))
                .extracting(name -> TopicName.parse(name).address().toString())
                .containsExactly("pulsar/t", "a.b/t", "a.b.c/t", "jobs/t");
        assertThat(Stream.of("a/b.c", "a.b/c", "A/b.c", "a_b/c").map(TopicName::groupOf))
                .doesNotHaveDuplicates()
                .allMatch(Names::isValid);
    }

    @Test
    void listsAndCountsOnlyTheStreamsThatTheKeyMayUse() {
        rig.node.admin.makeQueue("pulsar/wide", Map.of("form", "stream", "partitions", 2L));
        rig.node.admin.makeQueue("pulsar/secret", Map.of("form", "stream", "partitions", 2L));
        rig.node.admin.makeQueue("pulsar/work", Map.of());
        WireClient client = rig.connect("any", "acme:key-of-acme");
        BaseCommand list = WireClient.command(
                Type.GET_TOPICS_OF_NAMESPACE,
                all -> all.setGetTopicsOfNamespace().setRequestId(1).setNamespace("public/default"));

        assertThat(client.ask(list).getGetTopicsOfNamespaceResponse().getTopicsList())
                .extracting(name -> name.substring("persistent://public/default/".length()))
                .containsExactly("t", "wide-partition-0", "wide-partition-1");
        assertThat(Stream.of("wide", "wide-partition-1", "t", "secret", "missing"))
                .extracting(topic -> client.ask(metadataOf(topic, true))
                        .getPartitionMetadataResponse()
                        .getPartitions())
                .containsExactly(2, 0, 0, 0, 0);
        assertThat(client.ask(metadataOf("missing", false))
                        .getPartitionMetadataResponse()
                        .getError())
                .isEqualTo(ServerError.TopicNotFound);
    }

    @Test
    void namesTheRemedyForEachTopicAndFeatureThatItRefuses() {
        rig.node.admin.makeQueue("pulsar/wide", Map.of("form", "stream", "partitions", 2L));
        WireClient client = rig.connect("any", "acme:key-of-acme");
        Map<BaseCommand, String> refusals = new LinkedHashMap<>();
        Map.of(
                        "missing", "TopicNotFound: .*permission to manage it",
                        "secret", "AuthorizationError: .*pulsar/secret",
                        "wide", "NotAllowedError: .*create the producer or consumer again",
                        "wide-partition-2", "TopicNotFound: .*add partitions to it",
                        "sluice/amqp/jobs", "NotAllowedError: .*is not a stream.*",
                        "non-persistent://a/b/c", "NotAllowedError: .*use persistent://",
                        "a/b", "NotAllowedError: .*is not valid.*")
                .forEach((topic, text) -> refusals.put(WireClient.producer(each -> each.setTopic(topic)), text));
        refusals.put(
                WireClient.producer(each -> each.setEncrypted(true)), "NotAllowedError: .*encrypt the value itself");
        refusals.put(
                WireClient.producer(each -> each.setProducerAccessMode(ProducerAccessMode.Exclusive)),
                "NotAllowedError: .*access mode Shared");
        refusals.put(
                WireClient.subscribe(
                        SubType.Key_Shared, 1, each -> each.setKeySharedMeta().setKeySharedMode(KeySharedMode.STICKY)),
                "NotAllowedError: .*autoSplitHashRange");
        refusals.put(
                WireClient.command(Type.NEW_TXN, all -> all.setNewTxn().setRequestId(3)),
                "NotAllowedError: .*enableTransaction off");

        refusals.forEach(
                (request, text) -> assertThat(refusalOf(client.ask(request))).matches(text));
    }

    @Test
    void callsNoTopicMissingWhileTheNodeCatchesUp() {
        WireClient client = rig.connect("any", "acme:key-of-acme");
        rig.node.tenants.caughtUp = false;

        assertThat(refusalOf(client.ask(WireClient.subscribe(SubType.Shared, 1, each -> each.setTopic("missing")))))
                .startsWith("ServiceNotReady");
    }

    @Test
    void createsATopicThatKeepsUnackedMessagesThroughAnElection() {
        rig.node.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.UNAVAILABLE));
        WireClient client = rig.connect();
        client.tell(WireClient.producer(each -> each.setTopic("shop/eu/Orders:1")));
        rig.node.passEverywhere(500);

        client.next(Type.PRODUCER_SUCCESS);
        assertThat(rig.node.admin.checkCount)
                .as("each check costs an operation")
                .isEqualTo(1);
        QueueView stream = rig.node
                .tenants
                .tenant(AdapterRig.ACME)
                .groups()
                .get("shop.eu")
                .queues()
                .get(MappedNames.queue("Orders:1"));
        QueueOptions options = stream.options();
        assertThat(options.get(QueueOption.KEEP_UNACKED)).isTrue();
        assertThat(options.get(QueueOption.ALIAS)).isEqualTo("Orders:1");
        assertThat(ClientDeclaration.kept("shop.eu/o", options, stream.labels(), Map.of(), Set.of())
                        .options())
                .as("what a file with only the name leaves as it is")
                .contains("form", "keepUnacked", "maxDeliveries", "maxBytes", "maxAgeMs", "maxMessages", "evictAcked");
        assertThat(options.get(QueueOption.EVICT_ACKED)).isTrue();
        assertThat(ClientDeclaration.kept("shop.eu/o", options, stream.labels(), Map.of("maxAgeMs", 5), Set.of())
                        .options())
                .as("what a file with a retention leaves as it is")
                .doesNotContain("evictAcked");
    }

    @Test
    void closesOnlyTheConnectionOfAMalformedOrOversizedFrame() {
        WireClient bystander = rig.connect().withProducer();
        List<ByteBuf> frames = List.of(
                Unpooled.copyInt(Integer.MAX_VALUE),
                Unpooled.copyInt(-1),
                Unpooled.copyInt(0),
                Unpooled.copyInt(4, 99),
                Unpooled.copyInt(8, 4, -1),
                WireClient.frame(WireClient.connect("again", "a:b"), new byte[0]));
        for (ByteBuf frame : frames) {
            WireClient client = rig.connect();
            client.socket.send(frame);
            rig.node.passEverywhere(500);
            assertThat(client.socket.isClosedByNode())
                    .as(ByteBufUtil.hexDump(frame, 0, 4))
                    .isTrue();
        }

        bystander.send(0, "a");
        bystander.next(Type.SEND_RECEIPT);
    }

    @Test
    void stopsReadingAClientWithTooManyOpenRequests() {
        WireClient client = rig.connect();
        Promise<Verdict> creation = Promise.promise();
        rig.node.admin.queueFaults.add(creation.future());
        for (int id = 0; id < 2_000 && client.socket.isReadByNode(); id++) {
            client.tell(WireClient.producer(each -> each.setTopic("new")));
        }
        assertThat(client.socket.isReadByNode()).isFalse();

        creation.complete(Verdict.ADMITTED);
        rig.node.passEverywhere(1_000);

        assertThat(client.socket.isReadByNode()).isTrue();
        assertThat(client.socket.receivedBytes()).isZero();
    }
}
