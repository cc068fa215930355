package io.sluice.queuegroups.machine.history;

/** Names one line of a queue. @param lineId see {@code IndexPageCommand} */
public record LineId(long tenantId, long groupId, long queueId, long lineId) {}
