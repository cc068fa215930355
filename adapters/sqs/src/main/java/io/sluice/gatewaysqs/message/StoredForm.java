package io.sluice.gatewaysqs.message;

import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaysqs.message.Metadata.Typed;
import io.sluice.gatewaysqs.wire.Text;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Messages of SQS as Sluice stores them, so that clients of other protocols can read them and the other way round.
 *
 * <p>The group is the key, the body the body. Textual attributes are headers, unless they are long; their types and all
 * others are in the origin section. Stateless.
 */
public final class StoredForm {
    /** Header by which a queue finds duplicates. No attribute may have such a name. */
    public static final String DEDUPLICATION_HEADER = "AWS.DeduplicationId";

    /** Tells that a body is no text, and so in Base64. */
    static final String ENCODING = PlainBodies.ENCODING_HEADER;

    private static final String RESERVED = "AWS.";
    /** Ten of these, with their names, fit into what headers may have together. */
    private static final int MAX_HEADER_BYTES = 1024;

    private StoredForm() {}

    /**
     * @param duplicateKey equal for messages that are duplicates; empty for none
     * @param delayMs before the first delivery, {@link Message#QUEUE_DELAY} for the queue's default
     */
    public static Message toMessage(SqsMessage message, String duplicateKey, long delayMs) {
        Map<String, String> headers = new LinkedHashMap<>();
        List<Typed> types = new ArrayList<>();
        for (Attribute attribute : message.attributes()) {
            boolean inHeader = !attribute.isBinary() && attribute.value().length <= MAX_HEADER_BYTES;
            if (inHeader) {
                headers.put(attribute.name(), attribute.text());
            }
            if (!inHeader || !attribute.type().equals(Attribute.STRING)) {
                types.add(new Typed(attribute.name(), attribute.type(), inHeader ? null : attribute.value()));
            }
        }
        if (!duplicateKey.isEmpty()) {
            headers.put(DEDUPLICATION_HEADER, duplicateKey);
        }
        Metadata metadata = new Metadata(
                message.id(),
                message.sequence(),
                message.sender(),
                message.traceHeader(),
                message.deduplicationId(),
                types);
        return Message.of(message.body())
                .withKey(message.groupId())
                .withHeaders(headers)
                .withDelayMs(delayMs)
                .withOrigin(new OriginSection(OriginSection.SQS, metadata.encode()));
    }

    /**
     * Reads a stored message of any protocol.
     *
     * @param otherwiseId for messages that have no id of SQS
     */
    public static SqsMessage read(ByteBuffer message, UUID otherwiseId, Reservation room) {
        int at = message.position();
        OriginSection origin = MessageReader.origin(message, at);
        Metadata metadata =
                origin != null && origin.protocol() == OriginSection.SQS ? Metadata.decode(origin.metadata()) : null;
        List<Attribute> attributes = attributes(MessageReader.headers(message, at), metadata);
        TextBody body = TextBody.read(message, at, room);
        if (!body.encoding().isEmpty()) {
            attributes.add(Attribute.ofText(ENCODING, Attribute.STRING, body.encoding()));
        }
        String key = MessageFormat.key(message, at);
        return new SqsMessage(
                metadata == null ? otherwiseId : metadata.id(),
                body.text(),
                attributes,
                metadata == null ? "" : shown(metadata.sender()),
                metadata == null ? "" : shown(metadata.traceHeader()),
                shown(key),
                metadata == null ? "" : shown(metadata.deduplicationId()),
                metadata == null ? 0 : metadata.sequence());
    }

    /** What XML cannot carry is left out. */
    private static String shown(String text) {
        return Text.isAllowed(text) ? text : "";
    }

    private static List<Attribute> attributes(Map<String, String> headers, @Nullable Metadata metadata) {
        Map<String, Attribute> attributes = new LinkedHashMap<>();
        headers.forEach((name, value) -> put(
                attributes,
                Attribute.ofText(name, Text.isAllowed(value) ? Attribute.STRING : Attribute.BINARY, value)));
        for (Typed typed : metadata == null ? List.<Typed>of() : metadata.attributes()) {
            String header = headers.get(typed.name());
            byte[] own = typed.value();
            if (own != null) {
                put(attributes, new Attribute(typed.name(), typed.type(), own));
            } else if (header != null) {
                put(attributes, Attribute.ofText(typed.name(), typed.type(), header));
            }
        }
        return new ArrayList<>(attributes.values());
    }

    private static void put(Map<String, Attribute> attributes, Attribute attribute) {
        boolean allowed = Text.isAllowed(attribute.name()) && Text.isAllowed(attribute.type());
        if (allowed
                && !attribute.name().startsWith(RESERVED)
                && (attribute.isBinary() || Text.isAllowed(attribute.text()))) {
            attributes.put(attribute.name(), attribute);
        }
    }

    /** What {@link #read} decompresses. */
    public static int plainBytes(ByteBuffer message) {
        return TextBody.plainBytes(message, message.position());
    }
}
