package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;

/**
 * The result of a search for a durable subscription: its topic, and its recent state in the shard.
 *
 * @param where the subscription's selector, or empty
 * @param declared whether the queue's definition declares the subscription, so that no client can delete it
 */
public record FoundSubscription(QueueAddress topic, String where, int consumerCount, boolean declared) {}
