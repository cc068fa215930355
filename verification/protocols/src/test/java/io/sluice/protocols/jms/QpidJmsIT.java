package io.sluice.protocols.jms;

import static io.sluice.protocols.jms.JmsApp.expect;
import static io.sluice.protocols.jms.JmsApp.next;
import static io.sluice.protocols.jms.JmsApp.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.MappedNames;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
@Timeout(90)
class QpidJmsIT {
    private Account account;
    private JmsApp app;
    private Connection connection;
    private Session session;
    private Queue queue;
    private Topic topic;

    @BeforeEach
    void connect(Account given) throws Exception {
        account = given;
        app = new JmsApp(given);
        connection = app.connect("");
        session = connection.createSession();
        queue = session.createQueue("jobs");
        topic = session.createTopic("shop/News:EU");
    }

    @AfterEach
    void close() throws Exception {
        app.close();
    }

    private Queue define(String name, String options) throws Exception {
        account.admin("PUT", "/groups/amqp", "{}");
        account.admin("PUT", "/groups/amqp/queues/" + name, options);
        return session.createQueue(name);
    }

    @Test
    void carriesEveryMessageTypeAlsoOverWebSocket() throws Exception {
        byte[] large = new byte[700_000];
        new Random(1).nextBytes(large);
        BytesMessage bytes = session.createBytesMessage();
        bytes.writeBytes(large);
        MapMessage map = session.createMapMessage();
        map.setShort("n", (short) -3);
        StreamMessage stream = session.createStreamMessage();
        stream.writeDouble(1.5);
        Message empty = session.createMessage();
        empty.setByteProperty("b", (byte) -1);
        empty.setStringProperty("trace", "x".repeat(30_000));
        MessageProducer anonymous = session.createProducer(null);
        for (Message each :
                List.of(bytes, map, stream, empty, session.createObjectMessage(7L), session.createTextMessage("ü"))) {
            anonymous.send(queue, each);
        }
        MessageConsumer consumer = app.connect(new JmsConnectionFactory(
                        account.name() + "/web", account.key(), "amqpws://" + Account.HOST + ":" + account.httpPort()))
                .createSession()
                .createConsumer(queue);
        assertThat(next(consumer).getBody(byte[].class)).isEqualTo(large);
        assertThat(((MapMessage) next(consumer)).getObject("n")).isEqualTo((short) -3);
        assertThat(((StreamMessage) next(consumer)).readObject()).isEqualTo(1.5);
        Message got = next(consumer);
        assertThat(got.getObjectProperty("b")).isEqualTo((byte) -1);
        assertThat(got.getStringProperty("trace")).hasSize(30_000);
        assertThat(got.getJMSMessageID()).isEqualTo(empty.getJMSMessageID());
        assertThat(((ObjectMessage) next(consumer)).getObject()).isEqualTo(7L);
        expect(consumer, "ü");
        assertThat(consumer.receiveNoWait()).isNull();
    }

    @Test
    void browsesAndThenDeliversMoreThanThePrefetchWithoutAnAck() throws Exception {
        String[] texts = IntStream.range(0, 1200).mapToObj(Integer::toString).toArray(String[]::new);
        try (Connection async = app.connect("jms.forceAsyncSend=true")) {
            send(async.createSession(), queue, texts);
        }
        assertThat(browse(null)).hasSize(texts.length);
        assertThat(browse("text IN ('1198', '1199')")).hasSize(2);
        assertThat(browse("text > 1197")).isEmpty();
        Session manual = app.connect("jms.prefetchPolicy.all=50").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = manual.createConsumer(queue);
        expect(consumer, texts).acknowledge();
        send(session, queue, "seen", "prefetched");
        expect(consumer, "seen");
        manual.close();
        MessageConsumer second =
                connection.createSession(Session.DUPS_OK_ACKNOWLEDGE).createConsumer(queue);
        assertThat(expect(second, "seen").getJMSRedelivered()).isTrue();
        assertThat(expect(second, "prefetched").getJMSRedelivered()).isFalse();
    }

    private List<?> browse(String selector) throws JMSException {
        try (QueueBrowser browser = session.createBrowser(queue, selector)) {
            java.util.Enumeration<?> all = browser.getEnumeration();
            return Collections.list(all);
        }
    }

    @Test
    void consumersWithoutPrefetchTakeOnlyWhatTheyAskFor() throws Exception {
        Session pulling = app.connect("jms.prefetchPolicy.all=0").createSession();
        List<MessageConsumer> two = List.of(pulling.createConsumer(queue), pulling.createConsumer(queue));
        send(session, queue, "0", "1", "2", "3");
        for (int i = 0; i < 4; i++) {
            assertThat(two.get(i % 2).receiveNoWait().getBody(String.class)).isEqualTo("" + i);
        }
        assertThat(two.get(0).receiveNoWait()).isNull();
    }

    @Test
    void selectsByPropertiesAndFields() throws Exception {
        send(session, queue, "other");
        Message wanted = session.createTextMessage("wanted");
        wanted.setJMSCorrelationID("JMSType");
        wanted.setJMSType("order");
        wanted.setIntProperty("n", -5);
        session.createProducer(queue).send(wanted);
        expect(
                session.createConsumer(
                        queue,
                        "JMSCorrelationID = 'JMSType' AND JMSType = 'order' AND n < 0 AND JMSMessageID = '"
                                + wanted.getJMSMessageID() + "' AND JMSDeliveryMode = 'PERSISTENT'"),
                "wanted");
        expect(session.createConsumer(queue), "other");
    }

    @Test
    void commitsAndRollsBackSendsAndReceivesTogether() throws Exception {
        Queue bills = session.createQueue("bills/open");
        MessageConsumer results = session.createConsumer(bills);
        send(session, queue, "a", "b", "c", "d", "e");
        Session tx = app.connect("jms.prefetchPolicy.all=2").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = tx.createConsumer(queue);
        expect(consumer, "a");
        send(tx, bills, "lost");
        tx.rollback();
        assertThat(expect(consumer, "a").getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(expect(consumer, "b", "c", "d").getJMSRedelivered()).isFalse();
        send(tx, bills, "kept");
        assertThat(results.receiveNoWait()).isNull();
        consumer.close();
        tx.commit();
        tx.commit();
        tx.close();
        expect(results, "kept");
        expect(session.createConsumer(queue), "e");
    }

    @Test
    void refusedCommitReturnsItsMessages() throws Exception {
        Queue small = define("small", "{\"maxMessages\":1}");
        send(session, queue, "a");
        Session tx = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = tx.createConsumer(queue);
        expect(consumer, "a");
        send(tx, small, "1", "2");
        assertThatThrownBy(tx::commit).isInstanceOf(TransactionRolledBackException.class);
        expect(consumer, "a");
        send(session, small, "1");
        assertThatThrownBy(() -> send(session, small, "2")).isInstanceOf(ResourceAllocationException.class);
    }

    @Test
    void durableSubscriptionOutlivesItsConnectionUntilItIsChangedOrDeleted() throws Exception {
        try (Connection first = app.connect("jms.clientID=Shop")) {
            first.createSession().createDurableSubscriber(topic, "s", "text <> 'b'", false);
        }
        send(session, topic, "a", "b", "c");
        Session again = app.connect("jms.clientID=Shop").createSession();
        try (MessageConsumer same = again.createDurableSubscriber(topic, "s", "text<>'b'", false)) {
            expect(same, "a", "c");
        }
        send(session, topic, "dropped");
        try (MessageConsumer changed = again.createDurableSubscriber(topic, "s", null, true)) {
            send(again, topic, "own");
            send(session, topic, "b");
            expect(changed, "b");
        }
        again.createDurableSubscriber(again.createTopic("another"), "s").close();
        again.unsubscribe("s");
        assertThatThrownBy(() -> again.unsubscribe("s")).isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void declaredSubscriptionAdmitsADurableSubscriberWithItsFormerSelector() throws Exception {
        String options = "{\"form\":\"topic\",\"subscriptions\":{\"%1$s\":\"#\"},\"selectors\":{\"%1$s\":\"%2$s\"}}";
        String name = MappedNames.subscription("s||Shop");
        define("news", options.formatted(name, "text = 'a'"));
        Topic news = session.createTopic("news");
        send(session, news, "a", "b");
        define("news", options.formatted(name, "text IN ('a', 'c')"));
        send(session, news, "c");

        Session shop = app.connect("jms.clientID=Shop").createSession();
        assertThatThrownBy(() -> shop.createDurableSubscriber(news, "s", "text = 'b'", false))
                .hasMessageContaining("has the selector");
        expect(shop.createDurableSubscriber(news, "s", "text = 'a'", false), "a", "c");
    }

    @Test
    void sharedSubscriptionsGiveEachMessageToOneMember() throws Exception {
        Session one = app.connect("jms.prefetchPolicy.all=0").createSession();
        Session two = app.connect("jms.prefetchPolicy.all=0").createSession();
        List<MessageConsumer> members = List.of(
                one.createSharedConsumer(topic, "s"),
                two.createSharedConsumer(topic, "s"),
                one.createSharedDurableConsumer(topic, "s"),
                two.createSharedDurableConsumer(topic, "s"));
        MessageConsumer alone = session.createConsumer(topic);
        send(session, topic, "0", "1");
        expect(alone, "0", "1");
        assertThatThrownBy(() -> session.unsubscribe("s")).hasMessageContaining("resource-locked");
        for (int i = 0; i < 4; i++) {
            expect(members.get(i), "" + i % 2);
            members.get(i).close();
        }
        session.unsubscribe("s");
    }

    @Test
    void repliesReachTemporaryDestinations() throws Exception {
        TemporaryQueue replies = session.createTemporaryQueue();
        Session server = app.connect("").createSession();
        MessageConsumer requests = server.createConsumer(queue);
        for (Destination temporary : List.of(replies, session.createTemporaryTopic())) {
            try (MessageConsumer answers = session.createConsumer(temporary)) {
                Message request = session.createMessage();
                request.setJMSReplyTo(temporary);
                session.createProducer(queue).send(request);
                send(server, next(requests).getJMSReplyTo(), "pong");
                expect(answers, "pong");
            }
        }
        Queue byName = server.createQueue(replies.getQueueName());
        assertThatThrownBy(() -> server.createConsumer(byName)).hasMessageContaining("resource-locked");
        replies.delete();
        send(server, byName, "late");
        assertThatThrownBy(() -> server.createConsumer(byName)).isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void delaysByTheSchedulingPropertiesOfActiveMqAndArtemis() throws Exception {
        Queue stream = define("history", "{\"form\":\"stream\",\"partitions\":2}");
        MessageProducer producer = session.createProducer(null);
        for (Destination to : List.of(queue, topic, session.createTopic(stream.getQueueName()))) {
            MessageConsumer consumer = session.createConsumer(to);
            Message never = session.createTextMessage("never");
            never.setLongProperty("_AMQ_SCHED_DELIVERY", System.currentTimeMillis() + 600_000);
            producer.send(to, never);
            Message soon = session.createTextMessage("soon");
            soon.setIntProperty("AMQ_SCHEDULED_DELAY", 200);
            long sentNs = System.nanoTime();
            producer.send(to, soon);
            assertThat(expect(consumer, "soon").propertyExists("AMQ_SCHEDULED_DELAY"))
                    .isFalse();
            assertThat(Duration.ofNanos(System.nanoTime() - sentNs)).isGreaterThan(Duration.ofMillis(150));
        }
        session.createConsumer(session.createTemporaryQueue());
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("setting-ignored");
    }

    @Test
    void honoursDelayExpiryPriorityAndGroups() throws Exception {
        Queue ranked = define("ranked", "{\"priority\":true,\"priorityAgeMs\":600000}");
        MessageProducer producer = session.createProducer(ranked);
        producer.send(session.createTextMessage("expired"), DeliveryMode.PERSISTENT, 9, 1);
        producer.send(session.createTextMessage("low"), DeliveryMode.PERSISTENT, 1, 0);
        producer.send(session.createTextMessage("high"), DeliveryMode.PERSISTENT, 8, 0);
        producer.setDeliveryDelay(600_000);
        producer.send(session.createTextMessage("later"));
        Session reader = app.connect("jms.localMessageExpiry=false").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = reader.createConsumer(ranked);
        assertThat(expect(consumer, "high", "low").getJMSPriority()).isEqualTo(1);
        assertThat(consumer.receiveNoWait()).isNull();
        producer.setDeliveryDelay(200);
        producer.send(session.createTextMessage("soon"));
        expect(consumer, "soon");
        Queue grouped = define("grouped", "{\"orderByKey\":true}");
        Message member = session.createTextMessage("member");
        member.setStringProperty("JMSXGroupID", "g");
        MessageConsumer owner = reader.createConsumer(grouped);
        MessageProducer members = session.createProducer(grouped);
        members.send(member);
        next(owner);
        MessageConsumer other = reader.createConsumer(grouped);
        assertThat(other.receiveNoWait()).isNull();
        members.send(member);
        members.send(member);
        expect(owner, "member", "member");
    }

    @Test
    void aNewQueueHasPriorityGroupsAndSelectorsTogether() throws Exception {
        MessageProducer producer = session.createProducer(queue);
        for (String text : List.of("1", "0 grouped", "9 grouped", "8", "9 other")) {
            Message message = session.createTextMessage(text);
            message.setJMSType(text.endsWith("other") ? "other" : "order");
            if (text.endsWith("grouped")) {
                message.setStringProperty("JMSXGroupID", "g");
            }
            producer.send(message, DeliveryMode.PERSISTENT, text.charAt(0) - '0', 0);
        }
        Session tx = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer grouped = tx.createConsumer(queue, "JMSXGroupID = 'g'");
        expect(grouped, "0 grouped");
        tx.rollback();
        expect(grouped, "0 grouped", "9 grouped");
        tx.commit();
        MessageConsumer rest = session.createConsumer(queue);
        expect(rest, "9 other", "8", "1");
        assertThat(rest.receiveNoWait()).isNull();
    }

    @Test
    void aSubscriberLearnsThatItsSubscriptionHasEnded() throws Exception {
        CompletableFuture<JMSException> told = new CompletableFuture<>();
        connection.setExceptionListener(told::complete);
        define("prices", "{\"form\":\"topic\"}");
        session.createConsumer(session.createTopic("prices"));
        account.admin("PUT", "/groups/amqp/queues/prices?force=true", "{\"form\":\"state\",\"ttlMs\":0}");
        assertThat(told.get()).hasMessageContaining("messages may be missing");
    }

    @Test
    void clientIdsAreUniqueWithinATenantOnly(Account neighbour) throws Exception {
        assertThat(neighbour.name()).isNotEqualTo(account.name());
        app.connect("jms.clientID=one");
        app.connect(JmsApp.factory(neighbour, "jms.clientID=one"));
        assertThatThrownBy(() -> app.connect("jms.clientID=one")).isInstanceOf(InvalidClientIDException.class);
    }

    @Test
    void keysDoOnlyWhatTheyMay() throws Exception {
        Queue open = session.createQueue("bills/open");
        send(session, open, "a");
        JmsConnectionFactory factory = JmsApp.factory(account, "jms.clientID=reader");
        factory.setPassword(account.newKey("reader", "consume:bills/*"));
        Session tx = app.connect(factory).createSession(Session.SESSION_TRANSACTED);
        expect(tx.createConsumer(open), "a");
        tx.commit();
        assertThatThrownBy(() -> tx.createProducer(open)).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> tx.createConsumer(tx.createQueue("bills/typo")))
                .isInstanceOf(InvalidDestinationException.class);
        assertThatThrownBy(() -> tx.createConsumer(tx.createTopic("bills/open")))
                .hasMessageContaining("use it as a queue");
        factory.setPassword("wrong");
        assertThatThrownBy(() -> app.connect(factory)).isInstanceOf(JMSSecurityException.class);
    }

    @Test
    void findsQueuesThatHaveTheFormOfTheirGroupOrWereMadeAgain() throws Exception {
        account.admin("PUT", "/groups/events", "{\"form\":\"topic\",\"queues\":[{\"name\":\"all\"}]}");
        Topic all = session.createTopic("events/all");
        Queue audit = session.createQueue("events/all::audit");
        session.createConsumer(audit).close();
        send(session, all, "kept");
        expect(session.createConsumer(audit), "kept");
        MessageConsumer orphan = session.createConsumer(queue);
        account.node().admin("DELETE", "/v1/tenants/" + account.name() + "/groups/amqp/queues/jobs", "");
        assertThatThrownBy(() -> next(orphan)).isInstanceOf(JMSException.class);
        send(session, queue, "again");
        expect(session.createConsumer(queue), "again");
    }

    @Test
    void waitsForRatesAndIsToldOfQuotas() throws Exception {
        account.admin(
                "PATCH", "", "{\"plan\":\"free\",\"limits\":{\"connections\":2,\"queues\":1,\"messageBytes\":10000}}");
        Session async = app.connect("jms.forceAsyncSend=true").createSession();
        String[] texts = IntStream.range(0, 280).mapToObj(Integer::toString).toArray(String[]::new);
        send(async, queue, texts);
        expect(session.createConsumer(queue), texts);
        assertThatThrownBy(() -> send(session, queue, "x".repeat(6_000))).hasMessageContaining("message-size-exceeded");
        assertThatThrownBy(() -> send(session, queue, "x".repeat(100_000)))
                .hasMessageContaining("message-size-exceeded");
        assertThatThrownBy(() -> session.createProducer(topic)).isInstanceOf(ResourceAllocationException.class);
        assertThatThrownBy(() -> app.connect("")).hasMessageContaining("connections");
    }
}
