package io.sluice.gatewaykafka.wire;

/** A request that breaks the protocol or a limit. It ends its connection, and its message becomes an event. */
public final class MalformedRequest extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedRequest(String problem) {
        super(problem, null, false, false);
    }
}
