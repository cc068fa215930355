package io.sluice.protocols.jms;

import static io.sluice.protocols.jms.JmsApp.next;
import static io.sluice.protocols.jms.JmsApp.send;

import io.sluice.protocols.Account;
import io.sluice.protocols.CuttingProxy;
import io.sluice.testsupport.Eventually;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsQueue;
import org.apache.qpid.jms.JmsTopic;

/** A seeded day of a JMS application. It notes each message that arrives, with its delivery count. */
final class JmsScript implements AutoCloseable {
    private static final int ROUNDS = 6;
    private static final int MOST_WORKERS = 3;

    final List<String> notes = new ArrayList<>();
    private final int port;
    private final Account account;
    private final long seed;
    private final Random random;
    private JmsApp app;
    private Session session;
    private int sentCount;

    /** In Artemis it varies from run to run whether a crash outside a transaction counts as a delivery. */
    private boolean countsVary;

    /** @param port of either broker; Artemis takes every login */
    JmsScript(Account account, int port, long seed) {
        this.account = account;
        this.port = port;
        this.seed = seed;
        this.random = new Random(seed);
    }

    void beforeRestart() throws Exception {
        begin();
        subscribe().close();
        for (int round = 0; round < ROUNDS; round++) {
            competeForGroups(round);
            workOff(fill(queue("jobs")));
        }
        failOnceInAListener();
        poison();
        giveUp();
        replyLate();
        useNames();
        sendOnce("a", "a", "b");
        overfill();
        fill(queue("jobs"));
        send(session, new JmsTopic("news." + seed), "before");
        close();
    }

    void afterRestart() throws Exception {
        begin();
        fill(queue("jobs"));
        workOff(readyCount(queue("jobs")));
        send(session, new JmsTopic("news." + seed), "after");
        sendOnce("b", "c");
        note("once", session.createConsumer(queue("once")), 3);
        note("durable", subscribe(), 2);
        note("dead", session.createConsumer(new JmsQueue("DLQ"), "text = 'poison" + seed + "'"), 1);
        note("full", session.createConsumer(queue("full")), 3);
    }

    private void begin() throws JMSException {
        app = new JmsApp(account);
        session = connect(port, "jms.clientID=script" + seed).createSession();
    }

    private MessageConsumer subscribe() throws JMSException {
        return session.createDurableConsumer(new JmsTopic("news." + seed), "audit");
    }

    private Connection connect(int to, String options) throws JMSException {
        return app.connect(new JmsConnectionFactory(
                account.name(),
                account.key(),
                "amqp://" + Account.HOST + ":" + to + "?jms.sendTimeout=" + JmsApp.PATIENCE_MS + "&" + options));
    }

    private Queue queue(String name) {
        return new JmsQueue(name + "." + seed);
    }

    private void sendInGroup(Destination to, String group, String text, int priority) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("text", text);
        if (group != null) {
            message.setStringProperty("JMSXGroupID", group);
        }
        message.setJMSType("job");
        session.createProducer(null).send(to, message, DeliveryMode.PERSISTENT, priority, 0);
    }

    private int fill(Queue queue) throws JMSException {
        int count = 6 + random.nextInt(10);
        for (int i = 0; i < count; i++) {
            String group = random.nextBoolean() ? "g" + random.nextInt(3) : null;
            sendInGroup(queue, group, "m" + sentCount++, group == null ? 3 + random.nextInt(3) : 4);
        }
        return count;
    }

    private int readyCount(Queue queue) throws JMSException {
        try (QueueBrowser browser = session.createBrowser(queue)) {
            Enumeration<?> all = browser.getEnumeration();
            return Collections.list(all).size();
        }
    }

    private static <T> T take(BlockingQueue<T> from) throws InterruptedException {
        return Objects.requireNonNull(from.poll(JmsApp.PATIENCE_MS, TimeUnit.MILLISECONDS), "no message came");
    }

    private String describe(Message message) throws JMSException {
        return message.getBody(String.class) + (countsVary ? "" : "#" + message.getIntProperty("JMSXDeliveryCount"));
    }

    /** Returns the last one. */
    private Message note(String what, MessageConsumer consumer, int count) throws JMSException {
        Message last = null;
        StringBuilder line = new StringBuilder(what + ":");
        for (int i = 0; i < count; i++) {
            last = next(consumer);
            line.append(' ').append(describe(last));
        }
        notes.add(line.toString());
        return last;
    }

    private void workOff(int count) throws Exception {
        int left = count;
        for (int worker = 0; worker < MOST_WORKERS && left > 2; worker++) {
            int expected = work(left);
            Eventually.gets(() -> readyCount(queue("jobs")) == expected);
            left = expected;
        }
        try (MessageConsumer last = session.createConsumer(queue("jobs"))) {
            note("rest", last, left);
        }
        countsVary = false;
    }

    /** One worker, which leaves or crashes with messages in hand. Returns how many are left. */
    private int work(int count) throws Exception {
        boolean transacted = random.nextBoolean();
        boolean prefetches = random.nextBoolean();
        boolean crashes = random.nextBoolean();
        int done = 1 + random.nextInt(count / 2);
        String who = (transacted ? "transacted" : "acking") + (prefetches ? " with prefetch" : "");
        try (CuttingProxy proxy = new CuttingProxy(port, Long.MAX_VALUE)) {
            Connection connection = connect(proxy.port(), "jms.prefetchPolicy.all=" + (prefetches ? 1000 : 0));
            Session own =
                    connection.createSession(transacted ? Session.SESSION_TRANSACTED : Session.CLIENT_ACKNOWLEDGE);
            MessageConsumer consumer = own.createConsumer(queue("jobs"));
            if (transacted) {
                note(who + " rolls back", consumer, 1 + random.nextInt(count));
                own.rollback();
            }
            note(who + " finishes", consumer, done).acknowledge();
            if (transacted) {
                own.commit();
            }
            // How much a crashed client had prefetched would be a matter of timing.
            note(
                    who + (crashes ? " crashes" : " leaves"),
                    consumer,
                    crashes && prefetches ? count - done : 1 + random.nextInt(count - done));
            if (crashes) {
                crash(connection, proxy);
                countsVary |= !transacted;
            }
            connection.close();
        }
        return count - done;
    }

    static void crash(Connection connection, CuttingProxy proxy) throws Exception {
        CompletableFuture<JMSException> lost = new CompletableFuture<>();
        connection.setExceptionListener(lost::complete);
        // After this round trip the broker has read all acks.
        connection.createSession();
        proxy.cut();
        lost.get(JmsApp.PATIENCE_MS, TimeUnit.MILLISECONDS);
    }

    /** The brokers may choose different consumers, so it notes how many each group had. */
    private void competeForGroups(int round) throws Exception {
        Destination to = round % 2 == 0 ? queue("groups") : new JmsTopic("shared." + seed);
        BlockingQueue<Integer> takers = new LinkedBlockingQueue<>();
        Map<String, Set<Integer>> byGroup = new TreeMap<>();
        try (Connection connection = connect(port, "")) {
            for (int taker : List.of(0, 1, 2)) {
                Session own = connection.createSession();
                String where = round < 2 ? null : "text <> '" + (round == 4 ? taker : 0) + "'";
                (to instanceof Topic topic
                                ? own.createSharedConsumer(topic, "s" + round, where)
                                : own.createConsumer(to, where))
                        .setMessageListener(message -> takers.add(taker));
            }
            for (int i = 0; i < 12; i++) {
                String group = "g" + random.nextInt(3);
                sendInGroup(to, group, "member", 4);
                byGroup.computeIfAbsent(group, any -> new HashSet<>()).add(take(takers));
            }
            connection.stop();
        }
        notes.add("consumers of groups: "
                + byGroup.values().stream().map(Set::size).toList());
    }

    private void failOnceInAListener() throws Exception {
        for (int i = 0; i < 6; i++) {
            sendInGroup(queue("listener"), "g", "m" + i, 4);
        }
        BlockingQueue<Message> seen = new LinkedBlockingQueue<>();
        AtomicInteger untilFailure = new AtomicInteger(random.nextInt(4));
        try (Connection connection = connect(port, "")) {
            MessageConsumer consumer = connection.createSession().createConsumer(queue("listener"));
            Eventually.gets(() -> readyCount(queue("listener")) == 0);
            consumer.setMessageListener(message -> {
                seen.add(message);
                if (untilFailure.getAndDecrement() == 0) {
                    throw new IllegalArgumentException("once");
                }
            });
            for (int i = 0; i < 7; i++) {
                notes.add("listener: " + describe(take(seen)));
            }
            connection.stop();
        }
        notes.add("repeats: " + (seen.size() + readyCount(queue("listener"))));
    }

    private void poison() throws JMSException {
        sendInGroup(queue("poison"), "g", "poison" + seed, 4);
        sendInGroup(queue("poison"), "g", "next", 4);
        Session own = connect(port, "").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = own.createConsumer(queue("poison"));
        for (int i = 0; i < 11; i++) {
            note("fails", consumer, 1);
            own.rollback();
        }
    }

    private void giveUp() throws JMSException {
        send(session, queue("hard"), "hard", "easy");
        Session own = connect(port, "jms.redeliveryPolicy.maxRedeliveries=0").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = own.createConsumer(queue("hard"));
        note("tries", consumer, 1);
        own.rollback();
        note("gives up", consumer, 1);
        own.commit();
        note("takes over", session.createConsumer(queue("hard")), 1);
    }

    /** The caller goes before one reply is sent, and after the other. */
    private void replyLate() throws JMSException {
        Connection caller = connect(port, "");
        Message request = session.createTextMessage("request");
        request.setJMSReplyTo(caller.createSession().createTemporaryQueue());
        session.createProducer(queue("requests")).send(request);
        try (Session service = connect(port, "").createSession(Session.SESSION_TRANSACTED)) {
            Destination replies =
                    next(service.createConsumer(queue("requests"))).getJMSReplyTo();
            send(service, replies, "early");
            caller.close();
            send(service, replies, "late");
            send(service, queue("requests"), "result");
            service.commit();
        }
        note("after a late reply", session.createConsumer(queue("requests")), 1);
    }

    private void sendOnce(String... ids) throws JMSException {
        MessageProducer producer = session.createProducer(queue("once"));
        for (String id : ids) {
            Message message = session.createTextMessage(id);
            message.setStringProperty("_AMQ_DUPL_ID", id);
            producer.send(message);
        }
    }

    private void useNames() throws JMSException {
        for (String name :
                List.of("/queue/a", "$money", "amq.own", "grüße aus köln", "x".repeat(300), "own." + seed + "::own")) {
            send(session, queue(name), name);
            note("name", session.createConsumer(queue(name)), 1);
        }
        String address = "address." + seed;
        send(session, queue(address + "::one"), "for one");
        send(session, queue("address"), "for any");
        send(session, queue(address + "::two"), "for two");
        note("two", session.createConsumer(queue(address + "::two")), 1);
        note("one", session.createConsumer(queue(address + "::one")), 2);
    }

    /** After one refusal Artemis grants no more credit, so a further send would block. */
    private void overfill() throws JMSException {
        MessageProducer producer = connect(port, "").createSession().createProducer(null);
        for (int i = 0; i < 4; i++) {
            try {
                producer.send(queue("full"), session.createTextMessage("m" + i));
            } catch (ResourceAllocationException full) {
                notes.add("refused: m" + i);
            }
        }
    }

    @Override
    public void close() throws JMSException {
        if (app != null) {
            app.close();
        }
    }
}
