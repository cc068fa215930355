package io.sluice.gatewaykafka.link;

import io.sluice.gatewaykafka.wire.RequestFields;

/**
 * One request of a client that has logged in.
 *
 * @param version one that its {@link KafkaApi} has
 * @param body well-formed, and valid only during {@link KafkaHandler#handle}
 */
public record KafkaRequest(KafkaClient client, int version, RequestFields body) {}
