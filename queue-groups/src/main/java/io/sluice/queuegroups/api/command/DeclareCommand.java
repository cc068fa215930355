package io.sluice.queuegroups.api.command;

import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Declare;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.IdleQueues;

/**
 * Inspects, purges or deletes a queue by its name, or creates a temporary queue. The response is {@code Declared} or
 * {@code Failed}. See {@link Declare}. A command from the node itself also reaches exclusive queues.
 *
 * <p>Layout 3: {@code u8 action, string name, u8 conditions, u8 manages, u64 sessionState, u32 room, u8 flags, u64
 * idleMs, u16 length, options, string note}.
 *
 * @param manages whether the client has the permission to create or delete this queue
 * @param sessionState the sender number of the connection's CLAIM; 0 for none
 * @param room how many temporary queues the tenant's quota allows in addition to its defined queues
 * @param spec the settings of a new temporary queue
 */
public record DeclareCommand(
        DeclareAction action,
        String name,
        int conditions,
        boolean manages,
        long sessionState,
        int room,
        LocalQueueSpec spec)
        implements Payload {
    /** Closes a defined queue for its deletion if it is {@linkplain IdleQueues idle}. Only the node sends this. */
    public static DeclareCommand expiry(String name, long idleMs) {
        LocalQueueSpec spec =
                new LocalQueueSpec(/* exclusive= */ false, /* autoDelete= */ false, idleMs, QueueOptions.DEFAULT, "");
        return new DeclareCommand(
                DeclareAction.DELETE,
                name,
                /* conditions= */ 0,
                /* manages= */ true,
                /* sessionState= */ 0,
                /* room= */ 0,
                spec);
    }

    public static DeclareCommand deletion(String name) {
        return new DeclareCommand(
                DeclareAction.DELETE,
                name,
                /* conditions= */ 0,
                /* manages= */ true,
                /* sessionState= */ 0,
                /* room= */ 0,
                LocalQueueSpec.NONE);
    }

    @Override
    public CommandType type() {
        return CommandType.DECLARE;
    }

    @Override
    public int layout() {
        return Math.max(3, spec.options().since());
    }

    @Override
    public void write(PayloadWriter out) {
        byte[] options = spec.options().toBytes();
        out.u8(action.ordinal())
                .string(name)
                .u8(conditions)
                .u8(manages ? 1 : 0)
                .i64(sessionState)
                .i32(room);
        out.u8(spec.flags())
                .i64(spec.idleMs())
                .u16(options.length)
                .bytes(options)
                .string(spec.note());
    }

    public static DeclareCommand read(PayloadReader in) {
        DeclareCommand declare = new DeclareCommand(
                in.constant(DeclareAction.values()),
                in.string(),
                in.u8(),
                in.u8() != 0,
                in.i64(),
                in.count(),
                readSpec(in));
        in.end();
        if (!Names.isValidQueue(declare.name) || declare.spec.idleMs() < 0) {
            throw in.malformed("an invalid name, or a negative time");
        }
        return declare;
    }

    private static LocalQueueSpec readSpec(PayloadReader in) {
        try {
            return LocalQueueSpec.of(in.u8(), in.i64(), in.bytes(in.u16()), in.string());
        } catch (IllegalArgumentException e) {
            throw in.malformed(String.valueOf(e.getMessage()));
        }
    }
}
