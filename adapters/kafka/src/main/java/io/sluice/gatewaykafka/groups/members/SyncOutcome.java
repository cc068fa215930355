package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.nio.ByteBuffer;

/** The response to a SyncGroup. Immutable. */
public record SyncOutcome(KafkaError error, GroupProtocol protocol, ByteBuffer assignment) {
    public static SyncOutcome refused(KafkaError error) {
        return new SyncOutcome(error, GroupProtocol.UNNAMED, ByteBuffer.allocate(0));
    }
}
