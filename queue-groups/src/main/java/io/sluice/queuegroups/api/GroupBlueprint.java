package io.sluice.queuegroups.api;

import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import java.util.List;

/** The commands that make a group in memory anew, without messages. Immutable. */
public record GroupBlueprint(long tenantId, long groupId, DefineGroupCommand group, List<DefineQueueCommand> queues) {}
