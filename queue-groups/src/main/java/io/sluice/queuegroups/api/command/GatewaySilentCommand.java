package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Pauses the waiting pull receives of a node that may be dead, so that they lease no messages, or resumes them.
 * Concerns the whole shard.
 *
 * <p>Layout 7: {@code u16 node, u8 silent}.
 *
 * @param silent false if the node was heard again
 */
public record GatewaySilentCommand(int node, boolean silent) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.GATEWAY_SILENT;
    }

    @Override
    public int layout() {
        return FormatFeature.SILENT_GATEWAYS.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.u16(node).u8(silent ? 1 : 0);
    }

    public static GatewaySilentCommand read(PayloadReader in) {
        return in.endWith(new GatewaySilentCommand(in.u16(), in.u8() != 0));
    }
}
