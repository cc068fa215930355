/**
 * Connects the gateway to the shards. It sends commands, dispatches the shards' events, and retransmits commands that
 * get no response. {@code ShardLink} is the entry class. {@code InFlightPublishes} is on the path of each publish, and
 * {@code SettleBatcher} on the path of each ack.
 */
@NullMarked
package io.sluice.gateway.shards;

import org.jspecify.annotations.NullMarked;
