package io.sluice.gatewayamqp091.message;

import io.sluice.gatewayamqp091.codec.ContentProperties;
import java.nio.ByteBuffer;
import java.util.Map;

/** A message as a client of AMQP 0-9-1 sends and receives it. */
public record RabbitMessage(String exchange, String routingKey, ContentProperties properties, ByteBuffer body) {
    public RabbitMessage with(ContentProperties other) {
        return new RabbitMessage(exchange, routingKey, other, body);
    }

    public RabbitMessage withHeader(String name, long value) {
        return with(properties.withHeaders(Map.of(name, value)));
    }
}
