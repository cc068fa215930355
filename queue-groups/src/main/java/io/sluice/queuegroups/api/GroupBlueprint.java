package io.sluice.queuegroups.api;

import java.util.List;

/** The commands that make a group in memory anew, without messages. Immutable. */
public record GroupBlueprint(long tenantId, long groupId, List<ShardCommand> commands) {}
