package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandGetSchemaResponse;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.Schema;
import org.apache.pulsar.common.api.proto.ServerError;
import org.junit.jupiter.api.Test;

final class SchemaTest {
    private static final QueueAddress STREAM = QueueAddress.of(PulsarRig.STREAM);
    private static final String READERS_STORE = "inbox/" + SchemaStore.QUEUE;
    private static final byte[] UNKNOWN = {0x41, 2, 3, 4, 5, 6, 7, 8};

    /** Covers the pause after a check, which depends on real time. */
    private static final int CHECK_MS = 5_000;

    private final PulsarRig rig = new PulsarRig();

    private static void fill(Schema schema, String amountType) {
        String definition =
                "{'type':'record','name':'Payment','fields':[{'name':'amount','type':'" + amountType + "'}]}";
        schema.setName("n")
                .setType(Schema.Type.Avro)
                .setSchemaData(definition.replace('\'', '"').getBytes(UTF_8));
    }

    private static BaseCommand producer(String amountType) {
        return WireClient.producer(each -> fill(each.setSchema(), amountType));
    }

    private static BaseCommand consumer(String amountType) {
        return WireClient.subscribe(SubType.Shared, 1, each -> fill(each.setSchema(), amountType));
    }

    private BaseCommand ask(BaseCommand request, int waitMs) {
        WireClient client = rig.connect();
        client.tell(request);
        rig.node.passEverywhere(waitMs);
        List<WireClient.Received> responses = client.all();
        client.socket.close();
        assertThat(responses).as("the responses within %d ms", waitMs).hasSize(1);
        return responses.getFirst().command();
    }

    private Type outcome(BaseCommand request) {
        return ask(request, CHECK_MS).getType();
    }

    private byte[] register(String amountType) {
        return ask(producer(amountType), CHECK_MS).getProducerSuccess().getSchemaVersion();
    }

    private CommandGetSchemaResponse get(String topic, byte[] version) {
        return ask(
                        WireClient.command(
                                Type.GET_SCHEMA,
                                all -> all.setGetSchema()
                                        .setRequestId(1)
                                        .setTopic(topic)
                                        .setSchemaVersion(version)),
                        300)
                .getGetSchemaResponse();
    }

    private void setStrategy(SchemaStrategy strategy) {
        rig.node.admin.changeIf(
                null,
                STREAM,
                rig.node.tenants.queue(AdapterRig.ACME, STREAM).version(),
                new QueueAdmin.Settings(Map.of(), Map.of(ClientDeclaration.PULSAR_SCHEMA_STRATEGY, strategy.name())));
    }

    /** Returns the version. The tenant is then of format 6, in a cluster of the newest format. */
    private byte[] registerInFormat6(String amountType) {
        rig.node.tenants.createdFormat = 6;
        rig.node.tenants.version = 6;
        byte[] version = register(amountType);
        assertThat(rig.node.tenants.queue(AdapterRig.ACME, STREAM).labels()).isEmpty();
        rig.node.tenants.version = FormatVersion.NEWEST;
        return version;
    }

    private void recreateTopic() {
        rig.node.admin.delete(null, STREAM);
        rig.node.admin.makeQueue(PulsarRig.STREAM, Map.of("form", "stream"));
    }

    @Test
    void namesTheFieldAndTheRemedyOfAnIncompatibleSchema() {
        register("int");

        for (BaseCommand request : List.of(producer("string"), consumer("string"))) {
            BaseCommand refusal = ask(request, CHECK_MS);
            assertThat(refusal.getError().getError()).isEqualTo(ServerError.IncompatibleSchema);
            assertThat(refusal.getError().getMessage())
                    .contains("field amount: Found int, expecting string", "delete the topic's schema");
        }
        assertThat(rig.node.stats("pulsar/" + SchemaStore.QUEUE).ready()).isEqualTo(1);
    }

    @Test
    void admitsOneOfTwoIncompatibleProducersThatRace() {
        List<WireClient> clients = List.of(rig.connect(), rig.connect());
        rig.node.shards.hold();
        clients.get(0).tell(producer("int"));
        clients.get(1).tell(producer("string"));
        rig.node.passEverywhere(CHECK_MS);
        rig.node.release();
        rig.node.passEverywhere(CHECK_MS);

        assertThat(clients).flatMap(WireClient::types).containsExactlyInAnyOrder(Type.PRODUCER_SUCCESS, Type.ERROR);
    }

    @Test
    void aRecreatedTopicTakesAnySchemaAndItsPredecessorsVersionIsStillFound() {
        byte[] first = register("int");
        recreateTopic();

        assertThat(outcome(producer("string"))).isEqualTo(Type.PRODUCER_SUCCESS);
        assertThat(get(PulsarRig.TOPIC, first).hasSchema()).isTrue();
    }

    @Test
    void findsTheSchemaOfAMessageInAnotherQueueOrGroup() {
        byte[] earlier = registerInFormat6("int");
        byte[] later = register("long");

        for (String topic : List.of("dead-letters", "persistent://shop/eu/orders")) {
            assertThat(get(topic, earlier).getSchemaVersion()).isEqualTo(earlier);
            assertThat(get(topic, later).getSchemaVersion()).isEqualTo(later);
        }
    }

    @Test
    void reportsAMissingSchemaAtOnce() {
        assertThat(get(PulsarRig.TOPIC, UNKNOWN).getErrorCode()).isEqualTo(ServerError.NotAllowedError);
        register("int");

        assertThat(get(PulsarRig.TOPIC, UNKNOWN).getErrorMessage())
                .contains("4102030405060708", "start a producer with the schema");
        assertThat(get("missing", new byte[0]).getErrorCode()).isEqualTo(ServerError.TopicNotFound);
    }

    @Test
    void findsASchemaByAScanIfItsSubscriptionIsNotServed() {
        byte[] version = register("int");
        rig.node.admin.redefine("pulsar/" + SchemaStore.QUEUE, Map.of("form", "state", "paused", true));

        assertThat(get(PulsarRig.TOPIC, version).hasSchema()).isTrue();
    }

    @Test
    void aTenantOfFormat6GetsReportsUntilItSetsAStrategy() {
        registerInFormat6("int");
        rig.fill(1);
        assertThat(outcome(consumer("int"))).isEqualTo(Type.SUCCESS);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        assertThat(outcome(consumer("string"))).isEqualTo(Type.SUCCESS);
        assertThat(outcome(producer("string"))).isEqualTo(Type.PRODUCER_SUCCESS);
        assertThat(rig.node.ignoredSettings()).hasSize(2).containsOnly("incompatible schema on pulsar/t");

        setStrategy(SchemaStrategy.FULL);
        assertThat(outcome(producer("int"))).isEqualTo(Type.PRODUCER_SUCCESS);
        assertThat(outcome(producer("boolean"))).isEqualTo(Type.ERROR);
    }

    @Test
    void aSchemaOfFormat6BindsItsTopicButNoSuccessor() {
        registerInFormat6("int");
        rig.fill(1);
        setStrategy(SchemaStrategy.FULL);
        assertThat(outcome(producer("string"))).isEqualTo(Type.ERROR);

        recreateTopic();
        setStrategy(SchemaStrategy.FULL);
        assertThat(outcome(producer("string"))).isEqualTo(Type.PRODUCER_SUCCESS);
    }

    @Test
    void aTenantOfFormat6IsServedWithoutRoomForLabelsAndWithoutStoredSchemas() {
        rig.node.tenants.createdFormat = 6;
        assertThat(get(PulsarRig.TOPIC, UNKNOWN).getErrorCode()).isEqualTo(ServerError.TopicNotFound);
        register("int");
        rig.node.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.QUOTA_EXCEEDED));

        assertThat(outcome(producer("long"))).isEqualTo(Type.PRODUCER_SUCCESS);
        assertThat(rig.node.admin.queueFaults).isEmpty();
    }

    @Test
    void aProducerOfFormat6DoesNotWaitForTheControlShard() {
        registerInFormat6("int");
        rig.node.admin.queueFaults.add(Promise.<Verdict>promise().future());

        assertThat(ask(producer("long"), 1_000).getType()).isEqualTo(Type.PRODUCER_SUCCESS);
        assertThat(rig.node.admin.queueFaults).isEmpty();
    }

    @Test
    void aPlainTypeOfATenantOfFormat6IsReportedButNotTheLatestSchema() {
        rig.node.tenants.createdFormat = 6;
        byte[] avro = register("int");

        assertThat(outcome(WireClient.producer(each -> each.setSchema()
                        .setName("n")
                        .setType(Schema.Type.String)
                        .setSchemaData(new byte[0]))))
                .isEqualTo(Type.PRODUCER_SUCCESS);

        assertThat(get(PulsarRig.TOPIC, new byte[0]).getSchemaVersion()).isEqualTo(avro);
        assertThat(rig.node.ignoredSettings()).containsExactly("incompatible schema on pulsar/t");
    }

    /** The rig has one tenant, which is both the owner and the reader. */
    private LinkView link() {
        rig.node.admin.makeQueue("inbox/sales", Map.of("form", "stream"));
        LinkView.Course course =
                new LinkView.Course(STREAM, List.of(), 1, "#", QueueAddress.of("inbox/sales"), 1, false);
        return new LinkView(
                1, 0, AdapterRig.ACME, "acme:pulsar/t", AdapterRig.ACME, "acme", 0, LinkView.State.ACTIVE, "", course);
    }

    private Future<Void> copy(LinkView link, byte[] version) {
        byte[] metadata = WireClient.metadata(0).setSchemaVersion(version).toByteArray();
        Message message = Message.of("m").withOrigin(new OriginSection(OriginSection.PULSAR, metadata));
        Future<Void> copied = rig.loop.linkAttachments().getFirst().copyFor(link, MessageWriter.toBuffer(message));
        rig.node.passEverywhere(1_000);
        return copied;
    }

    private void storeAtReader(String prefix, int count) {
        for (int n = 0; n < count; n++) {
            var schema = new io.sluice.gatewaypulsar.wire.Schema(1, ("" + n).getBytes(UTF_8), Map.of());
            String key = prefix + HexFormat.of().toHexDigits(schema.id());
            rig.node.publish(
                    READERS_STORE,
                    MessageWriter.toBuffer(
                            Message.of(schema.write("").toBytes()).withKey(key)));
        }
    }

    @Test
    void aLinkContinuesWithAReportIfTheReadersStoreIsFull() {
        byte[] version = register("int");
        rig.node.admin.makeQueue(READERS_STORE, Map.of("form", "state", "maxMessages", 1L));
        storeAtReader("", 1);

        assertThat(copy(link(), version).succeeded()).isTrue();
        assertThat(rig.node.refusals()).anyMatch(text -> text.contains("without their schema"));
    }

    @Test
    void aLinkCopiesALimitedNumberOfSchemas() {
        setStrategy(SchemaStrategy.ALWAYS_COMPATIBLE);
        rig.node.admin.makeQueue(READERS_STORE, Map.of("form", "state"));
        storeAtReader("", 1);
        storeAtReader("link/1.", 499);
        LinkView link = link();

        assertThat(copy(link, register("int")).succeeded()).isTrue();
        assertThat(copy(link, register("long")).succeeded()).isTrue();

        assertThat(rig.node.stats(READERS_STORE).ready()).isEqualTo(501);
        assertThat(rig.node.refusals()).anyMatch(text -> text.contains("has copied 500 schemas"));
    }

    @Test
    void aLinkDoesNotCopyASchemaAgain() {
        byte[] version = register("int");
        LinkView link = link();
        copy(link, version);
        long writeCount = rig.node.stats(READERS_STORE).accepted();
        rig.node.passEverywhere(601_000);

        assertThat(copy(link, version).succeeded()).isTrue();
        assertThat(rig.node.stats(READERS_STORE).accepted())
                .isEqualTo(writeCount)
                .isPositive();
    }

    @Test
    void aLinkOfFormat6CopiesOnlyAnEarlierSchemaOfItsSourceThatAConsumerNeeds() {
        rig.node.admin.makeQueue("pulsar/others", Map.of("form", "stream"));
        rig.node.tenants.version = 6;
        byte[] others = ask(
                        WireClient.producer(each -> fill(each.setTopic("others").setSchema(), "string")), CHECK_MS)
                .getProducerSuccess()
                .getSchemaVersion();
        registerInFormat6("long");
        recreateTopic();
        byte[] needed = registerInFormat6("int");
        rig.node.tenants.links = List.of(link());

        List<Future<Boolean>> copies = Stream.of(others, needed)
                .map(version -> ((PulsarLoop) rig.loop)
                        .linkSchemas.copyEarlier(
                                AdapterRig.ACME, ByteBuffer.wrap(version).getLong()))
                .toList();
        rig.node.passEverywhere(1_000);

        assertThat(copies).map(Future::result).containsExactly(false, true);
        assertThat(rig.node.stats(READERS_STORE).ready()).isEqualTo(1);
    }

    @Test
    void anyConsumerMayReadATopicThatWasFilledWithoutASchema() {
        rig.fill(1);

        assertThat(outcome(consumer("int"))).isEqualTo(Type.SUCCESS);
        assertThat(outcome(consumer("string"))).isEqualTo(Type.SUCCESS);
    }

    @Test
    void limitsTheChecksOfATenantThatWait() {
        WireClient client = rig.connect();
        register("int");
        client.socket.send(Unpooled.wrappedBuffer(IntStream.range(0, 33)
                .mapToObj(n ->
                        WireClient.producer(each -> fill(each.setProducerId(n).setSchema(), "unknown" + n)))
                .map(request -> WireClient.frame(request, new byte[0]))
                .toArray(ByteBuf[]::new)));
        rig.node.passEverywhere(4 * CHECK_MS);

        assertThat(client.all())
                .map(each -> each.command().getError().getError())
                .containsOnlyOnce(ServerError.ServiceNotReady)
                .hasSize(33);
    }
}
