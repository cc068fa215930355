package io.sluice.tenantmanager.control;

import java.util.List;

/** A backup is complete. The state keeps the last one. @param takenMs the moment that it shows */
public record RecordBackup(String id, long takenMs, long bytes) implements ControlCommand {
    @Override
    public int since() {
        return 3;
    }

    @Override
    public String action() {
        return "finish backup";
    }

    @Override
    public String target() {
        return "cluster";
    }

    ControlMachine.Applied apply(ControlState state, ControlEntry entry) {
        state.lastBackup(this);
        state.record(entry, id, "done");
        ControlResult done = new ControlResult.Done(false, null, List.of(), List.of(), List.of(), state.lastIndex());
        return new ControlMachine.Applied(done, List.of(), List.of());
    }
}
