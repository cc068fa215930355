package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import jakarta.jms.BytesMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
@Timeout(180)
class JmsLimitsIT {
    private static final String ID = "Camel-0123456789ABCDE-%016X";

    private static String selector(int id) {
        return "JMSCorrelationID='" + ID.formatted(id) + "'";
    }

    @Test
    void aThousandCallersWaitOnOneQueueAndOneOfThemForAHundredReplies(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("").createSession();
            Queue replies = session.createQueue("replies");
            List<MessageConsumer> callers = new ArrayList<>();
            for (int i = 0; i < 999; i++) {
                callers.add(session.createConsumer(replies, selector(i)));
            }
            callers.add(session.createConsumer(
                    replies,
                    IntStream.range(999, 1_099).mapToObj(JmsLimitsIT::selector).collect(Collectors.joining(" OR "))));

            MessageProducer producer = session.createProducer(replies);
            for (int i = 1_098; i >= 0; i -= 18) {
                Message reply = session.createTextMessage("reply " + i);
                reply.setJMSCorrelationID(ID.formatted(i));
                producer.send(reply);
                JmsApp.expect(callers.get(Math.min(i, 999)), "reply " + i);
            }
        }
    }

    @Test
    void aSelectorSeesEachOfManyProperties(Account account) throws Exception {
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("").createSession();
            Topic topic = session.createTopic("wide");
            MessageConsumer consumer = session.createConsumer(
                    topic,
                    "JMSType = 't' AND trace LIKE 'x%' AND "
                            + IntStream.range(0, 200)
                                    .mapToObj(i -> "p" + i + " = " + i)
                                    .collect(Collectors.joining(" AND ")));
            Message message = session.createTextMessage("wide");
            message.setJMSType("t");
            message.setStringProperty("trace", "x".repeat(10_000));
            for (int i = 0; i < 2_000; i++) {
                message.setIntProperty("p" + i, i);
            }
            session.createProducer(topic).send(message);

            assertThat(JmsApp.next(consumer).getObjectProperty("p1999")).isEqualTo(1_999);
        }
    }

    @Test
    void xpathReadsTextAsCharactersAndBytesByTheirDeclaration(Account account) throws Exception {
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("jms.validateSelector=false").createSession();
            Queue queue = session.createQueue("cities");
            MessageConsumer consumer = session.createConsumer(queue, "XPATH '/city = \"Köln\"'");
            for (String encoding : List.of("utf-8", "utf-16", "ISO-8859-1")) {
                String xml = "<?xml version='1.0' encoding='" + encoding + "'?><city>Köln</city>";
                String[] texts = {xml, "\uFEFF" + xml + " ".repeat(300)};
                JmsApp.send(session, queue, texts);
                BytesMessage bytes = session.createBytesMessage();
                bytes.writeBytes(xml.getBytes(Charset.forName(encoding)));
                session.createProducer(queue).send(bytes);

                JmsApp.expect(consumer, texts);
                assertThat(JmsApp.next(consumer)).isInstanceOf(BytesMessage.class);
            }
        }
    }

    @Test
    void aLongPropertyIsStoredOnceIfTheMessageWouldBeTooLarge(Account account) throws Exception {
        account.admin("PUT", "", "{\"limits\":{\"messageBytes\":15000}}");
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("").createSession();
            Queue queue = session.createQueue("traces");
            Message message = session.createTextMessage("failed");
            message.setStringProperty("trace", "x".repeat(10_000));
            session.createProducer(queue).send(message);

            assertThat(JmsApp.next(session.createConsumer(queue)).getStringProperty("trace"))
                    .hasSize(10_000);
        }
    }
}
