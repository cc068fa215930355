package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.time.Instant;

/** Told of messages that left their queue without an ack, for tracing. Never blocks; safe for any thread. */
public interface DepartureListener {
    boolean isOn();

    /** Whether the tenant's budget pays for reading one more log entry. */
    boolean mayRead(long tenantId);

    /** @param messages in wire form; valid only during the call */
    void departed(Effect.Departed how, Instant when, ByteBuffer messages);
}
