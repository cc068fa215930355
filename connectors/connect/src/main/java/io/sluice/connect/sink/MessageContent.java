package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.client.Delivery;
import io.sluice.connect.change.OlderSpelling;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;

/** A delivery whose body is parsed once, when a column needs it. <em>Confined to:</em> one thread. */
final class MessageContent {
    private final Delivery delivery;
    private final byte[] body;
    private final BodyParser parser;
    private @Nullable JsonNode json;
    private @Nullable Document xml;
    private @Nullable MessageContent respelled;
    private final boolean olderSpelling;

    MessageContent(Delivery delivery, byte[] body, BodyParser parser) {
        this.delivery = delivery;
        this.body = body;
        this.parser = parser;
        this.olderSpelling = delivery.headers().containsKey(OlderSpelling.HEADER) && RowMapping.isCaptured(delivery);
    }

    boolean hasOlderSpelling() {
        return olderSpelling;
    }

    Delivery delivery() {
        return delivery;
    }

    byte[] body() {
        return body;
    }

    JsonNode json() throws Misfit {
        if (json == null) {
            json = BodyParser.json(body);
        }
        return json;
    }

    /** The same message with PostgreSQL's text for the values that have an {@link OlderSpelling}. */
    MessageContent respelled() throws Misfit {
        if (respelled == null) {
            MessageContent other = new MessageContent(delivery, body, parser);
            try {
                OlderSpelling.restore(delivery.headers(), other.json());
            } catch (IllegalArgumentException e) {
                throw new Misfit("the header spelling does not fit the body: " + e.getMessage());
            }
            respelled = other;
        }
        return respelled;
    }

    Document xml() throws Misfit {
        if (xml == null) {
            xml = parser.xml(body);
        }
        return xml;
    }
}
