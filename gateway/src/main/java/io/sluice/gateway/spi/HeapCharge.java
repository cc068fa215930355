package io.sluice.gateway.spi;

import io.sluice.config.OverdraftPurpose;
import org.jspecify.annotations.Nullable;

/**
 * Counts the heap that a connection, or an object that is open on it, uses. The bytes are <em>charged</em>: they count
 * towards the tenant's heap limit on this node. A protocol calls {@link #refusal} before it creates an object for a
 * client, and {@link #add} when it has done so.
 *
 * <p><em>Invariants:</em> a charge includes its parts. Closing a charge releases all of its bytes, and later changes to
 * it or its parts do nothing. So nothing stays charged after its connection has ended. <em>Confined to:</em> one event
 * loop.
 */
public interface HeapCharge {
    /** Creates a part of this charge, for an object that may end earlier. */
    HeapCharge part(long partBytes);

    /**
     * Returns null if the tenant may use this much more heap. Otherwise records an event, and returns the error text
     * for the client. It charges nothing.
     */
    @Nullable
    String refusal(long moreBytes);

    /**
     * Like {@link #refusal}, but also allows the tenant's <em>overdraft</em>, a margin beyond its heap limit. Use it
     * for something that a client needs even when its tenant has reached that limit.
     */
    @Nullable
    String overdraftRefusal(long moreBytes, OverdraftPurpose purpose);

    /** Returns whether the tenant's session states can grow without using its overdraft. Records no event. */
    boolean hasRoomInSessionStates();

    /** Returns whether the tenant may use this much more heap on this node. Records no event. */
    boolean hasRoomFor(long moreBytes);

    long bytes();

    /** Adds to the charge without checking a limit. A negative number releases bytes. */
    void add(long moreBytes);

    /** Replaces the charged bytes. Call it only on a charge without parts. */
    void set(long newBytes);

    void close();
}
