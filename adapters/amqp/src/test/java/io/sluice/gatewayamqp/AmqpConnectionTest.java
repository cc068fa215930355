package io.sluice.gatewayamqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gatewayamqp.wire.TypeCodec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.frame.Replied;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.DeliveryAnnotations;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AmqpConnectionTest {
    private static final int SENDER = 0;
    private static final int RECEIVER = 1;
    private static final int COORDINATOR = 2;
    private static final int SECOND_RECEIVER = 3;
    private static final int BODY_BYTES = 10_000;
    private static final int WINDOW = 1_000;
    private static final String DELAY = "AMQ_SCHEDULED_DELAY";

    private final AdapterRig rig = new AdapterRig();
    private final AdapterRig.Socket socket =
            rig.connect(new AmqpProtocol(List.of(), rig.tenants, rig.admin, () -> AdapterRig.NOW_MS));
    private final TypeCodec amqp = TypeCodec.amqp();
    private final TypeCodec sasl = TypeCodec.sasl();
    private final Open opening = new Open().setContainerId("worker");
    private int sentCount;

    @Test
    void aCompressedDeliveryWaitsForMemory() {
        fill();
        receive(WINDOW, 3);
        for (int i = 0; i < 3; i++) {
            accept(next(Transfer.class), Accepted.getInstance());
        }
        Runnable relieve = rig.crowd();
        rig.publish(AdapterRig.JOBS, Reservations.compressed(3_000_000, 'x'));
        flow(WINDOW, 10);
        rig.time.pass(100);
        assertThat(socket.in.readableBytes()).isZero();

        relieve.run();
        assertThat(socket.in.readableBytes()).isGreaterThan(3_000_000);
        assertThat(socket.unsentBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"priority,''", "rabbitmq:priority,''", "none,?consumer-priority=5", "none,?consumer.priority=5"})
    void theReceiverWithTheHigherPriorityGetsTheMessage(String property, String parameters) {
        attachSender(AdapterRig.JOBS);
        receive(WINDOW, 1);
        Source source = new Source().setAddress(AdapterRig.JOBS + parameters);
        Attach preferred = new Attach().setSource(source).setTarget(new Target());
        attach(SECOND_RECEIVER, preferred.setProperties(Map.of(Symbol.valueOf(property), 5)));
        flow(SECOND_RECEIVER, WINDOW, 1);
        rig.publish(AdapterRig.JOBS, Reservations.compressed(1_000, 'x'));
        assertThat(next(Transfer.class).getHandle()).isEqualTo(SECOND_RECEIVER);
    }

    @Test
    void refusesAWrongKey() {
        assertThat(logIn("wrong")).isEqualTo(SaslCode.AUTH);
        assertThat(socket.isClosedByNode()).isTrue();
    }

    @Test
    void refusesAConnectionOverTheQuotaAtItsOpen() {
        rig.tenants.gate(AdapterRig.ACME).maxConnections = 0;
        open();
        assertOverLimit(next(Close.class).getError(), "connections");
    }

    @Test
    void acceptsWhatIsStoredAndRejectsWhatAFullQueueRefuses() {
        fill();
        publish(null);
        assertOverLimit(((Rejected) outcome()).getError(), "is full");
        assertThat(rig.jobs().ready()).isEqualTo(3);
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void deliversAsFarAsTheCreditGoes() {
        fill();
        receive(WINDOW, 1);
        accept(next(Transfer.class), Accepted.getInstance());
        assertThat(socket.in.readableBytes()).isZero();
        rig.time.pass(3_000);
        assertThat(rig.jobs().ready()).isEqualTo(2);
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void holdsAndChargesDeliveriesBeyondTheSessionsWindow() {
        holdTwoDeliveries();
        flow(WINDOW, 3);
        next(Transfer.class);
        next(Transfer.class);
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void returnsHeldDeliveriesAtADetach() {
        accept(holdTwoDeliveries(), Accepted.getInstance());
        send(new Detach().setHandle(RECEIVER).setClosed(true));
        assertThat(next(Detach.class).getError()).isNull();
        assertThat(socket.unsentBytes()).isZero();
        assertThat(rig.jobs().ready()).isEqualTo(2);
    }

    @Test
    void commitsSendsAndAcksTogether() {
        attachSender(AdapterRig.JOBS);
        publish(null);
        outcome();
        receive(WINDOW, 1);
        Transfer delivery = next(Transfer.class);
        Binary id = declareAndPublish();
        accept(delivery, new TransactionalState().setTxnId(id).setOutcome(Accepted.getInstance()));
        assertThat(List.of(rig.jobs().accepted(), rig.jobs().left())).containsExactly(1L, 0L);
        commit(id);
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(List.of(rig.jobs().accepted(), rig.jobs().left())).containsExactly(2L, 1L);
    }

    @Test
    void chargesTheSendsOfACommitOnce() {
        attachSender(AdapterRig.JOBS);
        Binary id = declareAndPublish();
        rig.shards.hold();
        commit(id);
        assertThat(socket.receivedBytes() / BODY_BYTES).isOne();
        rig.release();
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void failsATransactionThatIsTooLarge() {
        attachSender(AdapterRig.JOBS);
        Binary id = declareAndPublish();
        for (int i = 0; i < TestSettings.FRAME_BYTES / BODY_BYTES; i++) {
            publish(id);
            outcome();
        }
        commit(id);
        ErrorCondition error = ((Rejected) outcome()).getError();
        assertThat(error.getCondition()).hasToString("amqp:transaction:rollback");
        assertThat(error.getDescription()).contains("commit more often");
        assertThat(rig.jobs().accepted()).isZero();
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void sendsAReplyAfterItsCommit() {
        FakeLink asker = new FakeLink("10.0.0.2");
        attachSender(rig.awaitReplies(asker));
        Binary id = declareAndPublish();
        assertThat(asker.all(Replied.class)).isEmpty();
        commit(id);
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(asker.all(Replied.class)).hasSize(1);
    }

    @Test
    void endsTheLinkOfAReplyThatIsRefusedAfterItsCommit() {
        attachSender(rig.awaitReplies(new FakeLink("10.0.0.2")));
        rig.tenants.gate(AdapterRig.ACME).publishWaitNs = 1;
        rig.tenants.gate(AdapterRig.ACME).rejecting = true;
        commit(declareAndPublish());
        Detach detach = next(Detach.class);
        assertThat(detach.getHandle()).isEqualTo(SENDER);
        assertOverLimit(detach.getError(), "over the rate");
        assertThat(outcome()).isInstanceOf(Accepted.class);
    }

    @Test
    void answersOpenSendsBeforeAClose() {
        attachSender(AdapterRig.JOBS);
        rig.shards.hold();
        publish(null);
        send(new Close());
        rig.release();
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(next(Close.class).getError()).isNull();
    }

    @Test
    void endsAFailedConnectionWithItsSocketThoughASendWasOpen() {
        holdTwoDeliveries();
        rig.shards.hold();
        publish(null);
        send(new Open().setContainerId("again"));
        assertThat(next(Close.class).getError()).isNotNull();
        rig.release();
        socket.close();
        assertThat(rig.jobs().unacked()).isZero();
        assertThat(rig.loop.connectionCount()).isZero();
    }

    @Test
    void delaysAMessageInATransactionFromItsCommit() {
        attachSender(AdapterRig.JOBS);
        Binary id = declareAndPublish();
        transfer(SENDER, id, new ApplicationProperties(Map.of(DELAY, 1_000, "AMQ_SCHEDULED_PERIOD", 5, "own", 1)));
        outcome();
        commit(id);
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(rig.jobs().delayed()).isOne();
        rig.passEverywhere(1_100);
        assertThat(rig.jobs().ready()).isEqualTo(2);
        assertThat(rig.ignoredSettings()).containsExactly("AMQ_SCHEDULED_PERIOD on amqp/jobs");
    }

    @Test
    void schedulesADelayedMessageForAStreamUnlessItIsInATransaction() {
        rig.admin.makeQueue("amqp/log", Map.of("form", "stream"));
        attachSender("log");
        transfer(SENDER, null, new ApplicationProperties(Map.of(DELAY, 1_000)));
        assertThat(outcome()).isInstanceOf(Accepted.class);
        rig.passEverywhere(900);
        assertThat(rig.stats("amqp/log").accepted()).isZero();
        assertThat(rig.deferred("amqp/log").scheduled()).isOne();
        rig.passEverywhere(200);
        assertThat(rig.deferred("amqp/log").scheduled()).isZero();
        assertThat(rig.ignoredSettings()).isEmpty();

        Binary id = declareAndPublish();
        transfer(SENDER, id, new ApplicationProperties(Map.of(DELAY, 1_000)));
        outcome();
        commit(id);
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(rig.ignoredSettings()).containsExactly("delayMs in a stream or state queue on amqp/log");
    }

    @ParameterizedTest
    @CsvSource({"amqp~0/log", "amqp~1/log"})
    void storesADelayedMessageForOnePartitionOfAStreamAtOnce(String address) {
        rig.admin.makeQueue("amqp/log", Map.of("form", "stream", "partitions", 2L));
        attachSender(address);
        transfer(SENDER, null, new ApplicationProperties(Map.of(DELAY, 1_000)));
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(rig.deferred("amqp/log").scheduled()).isZero();
        assertThat(rig.ignoredSettings()).containsExactly("delayMs in a stream or state queue on amqp/log");
    }

    @Test
    void reportsDelaysThatCannotWork() {
        attachSender(AdapterRig.JOBS);
        Header shortLife = new Header().setTimeToLive(500);
        transfer(SENDER, null, shortLife, new ApplicationProperties(Map.of(DELAY, 1_000, "x-delay", -5)));
        assertThat(rig.ignoredSettings()).isEmpty();
        transfer(SENDER, null, shortLife, new ApplicationProperties(Map.of("x-opt-delivery-delay", 1_000)));
        transfer(SENDER, null, new ApplicationProperties(Map.of("x-delay", 1_000)));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "ttl that ends before the delay on amqp/jobs",
                        "x-delay without a delayed exchange on amqp/jobs");
    }

    @Test
    void reportsTheFieldsOfAcceptedMessagesThatTheirQueueIgnores() {
        attachSender(AdapterRig.JOBS);
        transfer(SENDER, null, new Header().setPriority((byte) 9).setTimeToLive(60_000));
        transfer(SENDER, null, new Properties().setGroupId("g").setGroupSequence(0xFFFFFFFFL));
        transfer(SENDER, null, new ApplicationProperties(Map.of("_AMQ_DUPL_ID", "1")));
        transfer(SENDER, null, new ApplicationProperties(Map.of("_AMQ_LVQ_NAME", "rejected, since the queue is full")));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "_AMQ_DUPL_ID without dedupeHeader on amqp/jobs",
                        "group-id without orderByKey on amqp/jobs",
                        "group-sequence=-1 on amqp/jobs",
                        "priority in a queue without priorities on amqp/jobs");
    }

    @Test
    void reportsMisplacedAndMisspelledDelaysWithTheContainerId() {
        opening.setContainerId("shop");
        attachSender(AdapterRig.JOBS);
        transfer(SENDER, null, new DeliveryAnnotations(Map.of(Symbol.valueOf("x-opt-delivery-delay"), 9)));
        transfer(SENDER, null, new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-delivery-dealy"), 9)));
        transfer(
                SENDER,
                null,
                new ApplicationProperties(Map.of("amq_scheduled_delay", 9, "X-Delay", 9, "x-opt-jms-msg-type", 5)));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "X-Delay on amqp/jobs",
                        "amq_scheduled_delay on amqp/jobs",
                        "setting in delivery-annotations on amqp/jobs",
                        "x-opt-delivery-dealy on amqp/jobs");
        assertThat(rig.meters.events().ignoredSettings().of("acme"))
                .allMatch(report -> report.client().name().equals("shop"));
    }

    @Test
    void anAddressWithParametersLeadsToThePlainQueue() {
        attachSender("jobs?consumer.exclusive=true&consumer.priority=1&colour=red");
        publish(null);
        assertThat(rig.jobs().ready()).isOne();
        assertThat(rig.ignoredSettings()).containsExactly("colour on amqp/jobs", "consumer.exclusive on amqp/jobs");
    }

    @ParameterizedTest
    @CsvSource({"jobs?consumer.priority=1, true", "jobs?id=7, false"})
    void parametersStayInTheNameOfAnExistingQueueOrIfAllAreUnknown(String address, boolean exists) {
        String queue = "amqp/" + MappedNames.queue(address);
        rig.admin.makeQueue("amqp/DLQ", Map.of());
        if (exists) {
            rig.admin.makeQueue(queue, Map.of());
        }
        attachSender(address);
        publish(null);
        assertThat(outcome()).isInstanceOf(Accepted.class);
        assertThat(rig.stats(queue).accepted()).isOne();
        assertThat(rig.ignoredSettings()).containsExactly("parameters in a name on " + queue);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "news.> | wildcard of ActiveMQ",
                "f1,f2 | list with commas",
                "Consumer.A.VirtualTopic.O | queue of a virtual topic",
                "c; {create: always, delete: never} | options after a semicolon"
            })
    void reportsAnAddressInTheSyntaxOfAnotherBroker(String address, String syntax) {
        String queue = "amqp/" + MappedNames.queue(address);
        rig.admin.makeQueue(queue, Map.of());
        attachSender(AdapterRig.JOBS);
        attach(
                RECEIVER,
                new Attach().setSource(new Source().setAddress(address)).setTarget(new Target()));
        assertThat(rig.ignoredSettings()).containsExactly(syntax + " on " + queue);
    }

    @Test
    void addressesThatWorkAsInOtherBrokersAreNotReported() {
        assertThat(List.of("a->b", "/queues/a,b", "VirtualTopic.O", "VirtualTopic.O::Consumer.A.VirtualTopic.O"))
                .allMatch(address -> AddressSyntax.ignored(address) == null);
    }

    @Test
    void reportsTheSettingsOfAReceiverAndOfItsOutcomes() {
        fill();
        Source source = new Source().setAddress(AdapterRig.JOBS).setCapabilities(Capabilities.of("queue", "fast"));
        attach(
                RECEIVER,
                new Attach()
                        .setSource(source)
                        .setTarget(new Target())
                        .setMaxMessageSize(100)
                        .setProperties(Map.of(Symbol.valueOf("priority"), 0, Symbol.valueOf("paired"), true)));
        flow(WINDOW, 1);
        accept(next(Transfer.class), new Modified(true, false, Map.of(Symbol.valueOf("x-opt-delivery-delay"), 5)));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "fast on amqp/jobs",
                        "max-message-size on amqp/jobs",
                        "message-annotations of modified on amqp/jobs",
                        "paired on amqp/jobs");
    }

    @Test
    void reportsTheSettingsOfAnOpenAndOfASubscription() {
        rig.admin.makeQueue("amqp/news", Map.of("form", "topic"));
        opening.setHostname("vhost:shop").setDesiredCapabilities(Capabilities.of("DELAYED_DELIVERY", "LINK_PAIR_V1_0"));
        attachSender("news");
        Source source =
                new Source().setAddress("news?consumer-priority=high").setDistributionMode(Symbol.valueOf("move"));
        attach(RECEIVER, new Attach().setSource(source).setTarget(new Target()));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "LINK_PAIR_V1_0 on ",
                        "distribution-mode=move on amqp/news",
                        "hostname with another vhost on ",
                        "priority that is no number on amqp/news");
    }

    private static void assertOverLimit(ErrorCondition error, String text) {
        assertThat(error.getCondition()).hasToString("amqp:resource-limit-exceeded");
        assertThat(error.getDescription()).contains(text);
    }

    private void greet(String header) {
        socket.send(Unpooled.copiedBuffer(header, UTF_8));
        assertThat(socket.in.readSlice(8).toString(UTF_8)).isEqualTo(header);
    }

    private SaslCode logIn(String key) {
        greet("AMQP\3\1\0\0");
        next(SaslMechanisms.class);
        Binary response = new Binary(("\0acme\0" + key).getBytes(UTF_8));
        frame(
                1,
                sasl.encode(new SaslInit().setMechanism(Symbol.valueOf("PLAIN")).setInitialResponse(response)));
        rig.time.pass(1_000);
        return next(SaslOutcome.class).getCode();
    }

    private void open() {
        assertThat(logIn(AdapterRig.KEY)).isEqualTo(SaslCode.OK);
        greet("AMQP\0\1\0\0");
        send(opening);
        next(Open.class);
    }

    private void attachSender(String address) {
        open();
        send(new Begin().setNextOutgoingId(0).setIncomingWindow(WINDOW).setOutgoingWindow(WINDOW));
        next(Begin.class);
        attach(SENDER, new Attach().setSource(new Source()).setTarget(new Target().setAddress(address)));
    }

    private void attach(int handle, Attach ends) {
        send(ends.setName("link" + handle)
                .setHandle(handle)
                .setRole(handle == RECEIVER || handle == SECOND_RECEIVER ? Role.RECEIVER : Role.SENDER)
                .setInitialDeliveryCount(0));
        next(Attach.class);
    }

    private void fill() {
        attachSender(AdapterRig.JOBS);
        for (int i = 0; i < 3; i++) {
            publish(null);
            assertThat(outcome()).isInstanceOf(Accepted.class);
        }
    }

    private void receive(int window, int credit) {
        attach(
                RECEIVER,
                new Attach().setSource(new Source().setAddress(AdapterRig.JOBS)).setTarget(new Target()));
        flow(window, credit);
    }

    /** Both count from the first delivery. */
    private void flow(int window, int credit) {
        flow(RECEIVER, window, credit);
    }

    private void flow(int handle, int window, int credit) {
        send(new Flow()
                .setNextIncomingId(0)
                .setIncomingWindow(window)
                .setNextOutgoingId(sentCount)
                .setOutgoingWindow(WINDOW)
                .setHandle(handle)
                .setDeliveryCount(0)
                .setLinkCredit(credit));
    }

    /** Returns the delivery before them. */
    private Transfer holdTwoDeliveries() {
        fill();
        receive(1, 3);
        Transfer first = next(Transfer.class);
        assertThat(socket.in.readableBytes()).isZero();
        assertThat(socket.unsentBytes() / BODY_BYTES).isEqualTo(2);
        return first;
    }

    private void accept(Transfer delivery, DeliveryState state) {
        send(new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(delivery.getDeliveryId())
                .setSettled(true)
                .setState(state));
    }

    private Binary declareAndPublish() {
        attach(
                COORDINATOR,
                new Attach()
                        .setSource(new Source().setOutcomes(Rejected.DESCRIPTOR_SYMBOL))
                        .setTarget(new Coordinator()));
        transfer(COORDINATOR, null, new AmqpValue<>(new Declare()));
        Binary id = ((Declared) outcome()).getTxnId();
        publish(id);
        assertThat(((TransactionalState) outcome()).getOutcome()).isInstanceOf(Accepted.class);
        return id;
    }

    private void commit(Binary id) {
        transfer(COORDINATOR, null, new AmqpValue<>(new Discharge().setTxnId(id)));
    }

    private void publish(@Nullable Binary transactionId) {
        transfer(SENDER, transactionId, new Data(new byte[BODY_BYTES]));
    }

    private void transfer(int handle, @Nullable Binary transactionId, Object... sections) {
        Transfer transfer = new Transfer()
                .setHandle(handle)
                .setDeliveryTag(new byte[] {(byte) sentCount})
                .setDeliveryId(sentCount++);
        if (transactionId != null) {
            transfer.setState(new TransactionalState().setTxnId(transactionId));
        }
        frame(
                0,
                Stream.concat(Stream.of(transfer), Stream.of(sections))
                        .map(amqp::encode)
                        .toArray(byte[][]::new));
    }

    private DeliveryState outcome() {
        return next(Disposition.class).getState();
    }

    private void send(Object performative) {
        frame(0, amqp.encode(performative));
    }

    private void frame(int type, byte[]... parts) {
        ByteBuf body = Unpooled.wrappedBuffer(parts);
        socket.send(Unpooled.buffer()
                .writeInt(8 + body.readableBytes())
                .writeByte(2)
                .writeByte(type)
                .writeShort(0)
                .writeBytes(body));
    }

    /** Skips flows. */
    private <T> T next(Class<T> type) {
        assertThat(socket.in.isReadable())
                .as("a %s has come", type.getSimpleName())
                .isTrue();
        ByteBuf frame = socket.in.readSlice(socket.in.readInt() - 4);
        Object performative =
                (frame.getByte(1) == 0 ? amqp : sasl).read(frame.skipBytes(4).nioBuffer());
        if (performative instanceof Flow) {
            return next(type);
        }
        assertThat(performative).isInstanceOf(type);
        return type.cast(performative);
    }
}
