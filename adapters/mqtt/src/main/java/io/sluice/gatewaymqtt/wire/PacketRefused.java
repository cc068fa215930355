package io.sluice.gatewaymqtt.wire;

/** A packet breaks the protocol or a limit, so its connection ends. */
public final class PacketRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ReasonCode code;

    public PacketRefused(ReasonCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public ReasonCode code() {
        return code;
    }

    /** Throws a protocol error unless the rule holds. */
    public static void unless(boolean holds, String rule) {
        if (!holds) {
            throw new PacketRefused(ReasonCode.PROTOCOL_ERROR, rule);
        }
    }
}
