package io.sluice.queuegroups.api.command;

import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.CommandType;

/**
 * Makes or changes a queue group. A machine ignores a definition that is older than what it holds.
 *
 * <p>Layout 1: {@code u64 controlIndex, u8 form, string tenant, string group}.
 *
 * @param controlIndex the control log's index of the definition
 * @param tenant name of the tenant, for messages to people only, as {@code group}
 */
public record DefineGroupCommand(long controlIndex, GroupForm form, String tenant, String group) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.DEFINE_GROUP;
    }

    @Override
    public int layout() {
        return form.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(controlIndex).u8(form.wire()).string(tenant).string(group);
    }

    public static DefineGroupCommand read(PayloadReader in) {
        return in.whole(
                new DefineGroupCommand(in.i64(), in.parsed(in.u8(), GroupForm::ofWire), in.string(), in.string()));
    }
}
