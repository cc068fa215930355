package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import java.util.List;
import java.util.stream.Stream;

/**
 * Extracts the requested settings of the queues that a control command creates or changes, whether the command is for a
 * tenant, a group or a single queue.
 */
public final class NamedQueues {
    private NamedQueues() {}

    public static Stream<QueueSpec> of(ControlCommand command) {
        return byGroup(command).flatMap(group -> group.queues().stream());
    }

    public static Stream<GroupSpec> byGroup(ControlCommand command) {
        if (command instanceof ControlCommand.PutTenant put) {
            return put.groups().stream();
        }
        if (command instanceof ControlCommand.PutGroup put) {
            return Stream.of(put.group());
        }
        return command instanceof ControlCommand.PutQueue put
                ? Stream.of(new GroupSpec(put.group(), null, List.of(put.queue())))
                : Stream.empty();
    }
}
