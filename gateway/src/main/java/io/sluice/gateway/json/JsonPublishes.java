package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SettleReceipts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The ops {@code publish} and {@code transaction}. <em>Confined to:</em> the connection's event loop. */
record JsonPublishes(BufferedPublishers publishers) {
    void publish(JsonFields fields, Message message) {
        publish(fields, message, UnaryOperator.identity());
    }

    /** @param sections adds sections to the message in wire form */
    void publish(JsonFields fields, Message message, UnaryOperator<ByteBuffer> sections) {
        QueueAddress queue = address(fields);
        fields.check(MessageWriter.problem(message));
        if (fields.problem() == null && queue != null) {
            ByteBuffer bytes = MessageWriter.toBuffer(message);
            submit(fields, queue.group(), queue.queue(), sections.apply(bytes), null);
        }
    }

    void transaction(JsonFields fields) {
        JsonTransactions transaction = new JsonTransactions(fields);
        submit(fields, JsonRequests.name(fields, "group"), "", transaction.messages(), transaction.parts());
    }

    private void submit(
            JsonFields fields,
            String group,
            String queue,
            ByteBuffer bytes,
            BufferedPublish.@Nullable Parts transaction) {
        Object id = fields.id();
        String producer = fields.string("producer", "");
        long sequence = fields.number("seq", 0, 1, Long.MAX_VALUE / 2);
        if (producer.isEmpty() != (sequence == 0)) {
            fields.fail("producer and seq belong together: give both or neither");
        }
        String overRate = fields.string("overRate", "pace");
        if (!overRate.equals("pace") && !overRate.equals("reject")) {
            fields.fail("overRate must be pace or reject");
        }
        if (!producer.isEmpty()) {
            fields.check(Names.problem("producer", producer));
        }
        List<byte[]> acks = fields.has("ack") ? fields.arrayOfBytes("ack", SettleReceipts.MAX_RECEIPTS) : List.of();
        int flags = (overRate.equals("reject") ? Publish.REJECT_OVER_RATE : 0)
                | (fields.flag("mandatory", false) ? Publish.MANDATORY : 0);
        if (fields.problem() == null) {
            BufferedPublish publish =
                    new BufferedPublish(id, BufferedPublish.to(queue), sequence, flags, acks, bytes, transaction);
            publishers.publish(new ProducerName(group, producer), publish);
        }
    }

    private static @Nullable QueueAddress address(JsonFields fields) {
        String text = fields.required("queue");
        QueueAddress address = QueueAddress.parse(text);
        if (address == null) {
            fields.fail(String.valueOf(QueueAddress.problem(text)));
        }
        return address;
    }
}
