package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.link.KafkaClient;

/** Identifies a client at a coordinator, even if another node relays its requests. Clients may share a name. */
public record ClientName(String clientId, String host) {
    public static ClientName of(KafkaClient client) {
        return new ClientName(client.clientId(), client.peer().remoteHost());
    }
}
