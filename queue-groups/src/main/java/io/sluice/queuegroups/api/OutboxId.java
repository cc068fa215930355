package io.sluice.queuegroups.api;

/** Names the outbox in which the group {@code groupId} keeps messages for one target queue. */
public record OutboxId(long tenantId, long groupId, long toGroupId, long toQueueId) {}
