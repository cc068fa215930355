package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Pauses the waiting pull receives of a node that may be dead, so that they lease no messages, or resumes them.
 * Concerns the whole shard.
 *
 * <p>Layout 7: {@code u16 node, u32 firstBoot, u8 silent}.
 *
 * @param firstBoot the receives of earlier boots stay as they are
 * @param silent false if the node was heard again
 */
public record GatewaySilentCommand(int node, int firstBoot, boolean silent) implements Payload {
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
        out.u16(node).i32(firstBoot).u8(silent ? 1 : 0);
    }

    public static GatewaySilentCommand read(PayloadReader in) {
        return in.endWith(new GatewaySilentCommand(in.u16(), in.i32(), in.u8() != 0));
    }
}
