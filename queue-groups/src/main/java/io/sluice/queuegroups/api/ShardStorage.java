package io.sluice.queuegroups.api;

/**
 * The messages that a tenant stores in one shard.
 *
 * @param storedBytes includes the evictable bytes
 */
public record ShardStorage(long storedBytes, EvictableBytes evictable) {}
