package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: it holds work of this connection back. It repeats this at least once a second while that lasts, so a client
 * can tell a throttled wait from one for a server that is gone.
 *
 * @param limit the name of a rate, {@link #MEMORY}, {@link #FAIRNESS} or {@link #ELECTION}
 * @param scope as in {@link Throttled}
 */
public record Held(String limit, String scope) implements Frame {
    /** The node does not read the connection, since it has no room for more. */
    public static final String MEMORY = "memory";

    /** The node does not read the connection, since other clients have their turn. */
    public static final String FAIRNESS = "fairness";

    /** A producer or consumer waits for its shard to open it. */
    public static final String ELECTION = "election";

    /** How long a client should take one frame for true. */
    public static final int VALID_MS = 2_000;

    static Frame read(BodyReader in) {
        return new Held(in.string("limit"), in.string("scope"));
    }

    @Override
    public FrameType type() {
        return FrameType.HELD;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, limit);
        BodyWriter.string(out, scope);
    }
}
