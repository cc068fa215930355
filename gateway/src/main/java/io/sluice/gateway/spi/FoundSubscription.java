package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;

/**
 * A durable subscription, as its shard had it a moment ago.
 *
 * @param where its selector, empty for none
 * @param declared whether the queue's definition declares it, so that no client can delete it
 */
public record FoundSubscription(QueueAddress topic, String where, int consumerCount, boolean declared) {}
