package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the op {@code transaction} of the JSON protocol. Use it once. */
final class JsonTransactions {

    private final List<Publish.Section> sections = new ArrayList<>();
    private final List<ByteBuffer> messages = new ArrayList<>();
    private final List<TagSettlement> settlements = new ArrayList<>();

    /** Reads {@code publish} and {@code settle}; the request shares its other fields with a publish. */
    JsonTransactions(JsonFields fields) {
        fields.forEach("publish", Publish.MAX_SECTIONS, this::message);
        fields.forEach("settle", TagSettlement.MAX_COUNT, this::settlement);
        if (settlements.size() > TagSettlement.MAX_COUNT) {
            fields.fail("settle has " + settlements.size() + " runs of tags, at most " + TagSettlement.MAX_COUNT
                    + " are allowed");
        }
    }

    BufferedPublish.Parts parts() {
        return new BufferedPublish.Parts(sections, settlements);
    }

    ByteBuffer messages() {
        ByteBuffer all = ByteBuffer.allocate(
                sections.stream().mapToInt(Publish.Section::bytes).sum());
        messages.forEach(all::put);
        return all.flip();
    }

    private void message(JsonFields fields) {
        Message message = JsonRequests.message(fields);
        String queue = fields.required("queue");
        fields.check(QueueAddress.problem(queue));
        fields.check(MessageWriter.problem(message));
        if (fields.flag("mandatory", false)) {
            fields.fail("mandatory applies to the whole transaction: put the field beside publish");
        }
        if (fields.problem() == null) {
            ByteBuffer bytes = MessageWriter.toBuffer(message);
            sections.add(new Publish.Section(queue, 1, bytes.remaining()));
            messages.add(bytes);
        }
    }

    private void settlement(JsonFields fields) {
        int handle = (int) fields.required("consumer", 0, Integer.MAX_VALUE);
        Nack.Outcome outcome = fields.has("outcome") || fields.has("requeue") ? JsonRequests.outcome(fields) : null;
        long delayMs = fields.number("delayMs", Nack.QUEUE_BACKOFF, 0, MessageValidator.MAX_DURATION_MS);
        Ranges tags = JsonRequests.tags(fields);
        for (int i = 0; i < tags.count(); i++) {
            settlements.add(new TagSettlement(handle, outcome, delayMs, tags.first(i), tags.last(i)));
        }
    }
}
