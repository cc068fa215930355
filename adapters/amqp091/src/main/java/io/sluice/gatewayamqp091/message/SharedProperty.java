package io.sluice.gatewayamqp091.message;

import io.sluice.gatewayamqp091.codec.ContentProperties.Field;
import io.sluice.protocol.Interchange;
import java.util.List;

/** The properties that other protocols see as headers. */
enum SharedProperty {
    CONTENT_TYPE(Field.CONTENT_TYPE, Interchange.CONTENT_TYPE),
    CONTENT_ENCODING(Field.CONTENT_ENCODING, Interchange.CONTENT_ENCODING),
    CORRELATION_ID(Field.CORRELATION_ID, Interchange.CORRELATION_ID),
    REPLY_TO(Field.REPLY_TO, Interchange.REPLY_TO),
    MESSAGE_ID(Field.MESSAGE_ID, Interchange.MESSAGE_ID);

    static final List<SharedProperty> ALL = List.of(values());

    final Field field;
    final String header;

    SharedProperty(Field field, String header) {
        this.field = field;
        this.header = header;
    }
}
