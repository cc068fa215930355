package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Every origin of a node with this boot or an older one is gone. Concerns the whole shard.
 *
 * <p>Layout 1: {@code u16 node, u32 boot, u64 graceMs}.
 *
 * @param graceMs for which their consumers are detached before they are gone; 0: they are gone at once
 */
public record GatewayLostCommand(int node, int boot, long graceMs) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.GATEWAY_LOST;
    }

    @Override
    public void write(PayloadWriter out) {
        out.u16(node).i32(boot).i64(graceMs);
    }

    public static GatewayLostCommand read(PayloadReader in) {
        return in.whole(new GatewayLostCommand(in.u16(), in.i32(), in.i64()));
    }
}
