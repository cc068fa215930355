package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.LocalQueueSpec;

/**
 * Client: looks at a queue, makes a local one, purges or deletes; answered by {@link Declared} or {@link Failure}.
 *
 * <p>A <em>local queue</em> is known to its data shard only, so it is cheap to make. PUBLISH, SUBSCRIBE and RECEIVE
 * name it like any other queue, on any node. Over the tenant's rate of operations, the answer is late. Requests may
 * overtake each other and publishes: wait for an answer where the order matters.
 *
 * <p>Refusals: {@code NOT_FOUND}; {@code CONFLICT} if the queue is exclusive to another connection (SUBSCRIBE and
 * RECEIVE too); {@code ALREADY_EXISTS} if a condition does not hold; {@code BAD_FRAME} for a spec with a problem;
 * {@code FORBIDDEN}; {@code QUOTA_EXCEEDED}; {@code UNAVAILABLE} if the shard is silent for half a minute.
 *
 * @param queue {@code group/queue}, with a valid name: see {@link io.sluice.protocol.MappedNames}
 * @param conditions the bits that {@link DeclareAction} names for the action
 * @param spec of a queue that is made
 */
public record Declare(int requestId, DeclareAction action, String queue, int conditions, LocalQueueSpec spec)
        implements Frame {

    public static Declare inspect(int requestId, String queue) {
        return new Declare(requestId, DeclareAction.INSPECT, queue, /* conditions= */ 0, LocalQueueSpec.NONE);
    }

    public static Declare make(int requestId, String queue, LocalQueueSpec spec) {
        return new Declare(requestId, DeclareAction.MAKE, queue, /* conditions= */ 0, spec);
    }

    public static Declare makeIfExpiring(int requestId, String queue, LocalQueueSpec spec) {
        return new Declare(requestId, DeclareAction.INSPECT, queue, DeclareAction.MAKE_IF_EXPIRING, spec);
    }

    public static Declare purge(int requestId, String queue) {
        return new Declare(requestId, DeclareAction.PURGE, queue, /* conditions= */ 0, LocalQueueSpec.NONE);
    }

    public static Declare delete(int requestId, String queue, boolean ifUnused, boolean ifEmpty) {
        return new Declare(
                requestId,
                DeclareAction.DELETE,
                queue,
                (ifUnused ? DeclareAction.IF_UNUSED : 0) | (ifEmpty ? DeclareAction.IF_EMPTY : 0),
                LocalQueueSpec.NONE);
    }

    static Frame read(BodyReader in) {
        return new Declare(
                in.u32("requestId"),
                PresenceFields.constant(in, "action", DeclareAction.values()),
                in.string("queue"),
                in.u8("conditions"),
                PresenceFields.spec(in));
    }

    @Override
    public FrameType type() {
        return FrameType.DECLARE;
    }

    @Override
    public long neededFeatures() {
        return Features.PRESENCES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeByte(action.ordinal());
        BodyWriter.string(out, queue);
        out.writeByte(conditions);
        PresenceFields.write(out, spec);
    }
}
