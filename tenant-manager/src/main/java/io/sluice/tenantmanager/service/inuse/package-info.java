/**
 * Finds out whether a change would remove something that clients use, such as a queue with consumers or an API key with
 * connections. A dry run lists such findings, and a request with {@code --safe} is refused for them.
 *
 * <p>{@link Removals} derives a {@link Removal} from a command of the control log. {@link ShardUseSearch} searches the
 * shards for uses, and {@link AccessLoss} identifies the API keys and login rules that are affected. {@link ItemNames}
 * builds the names by which {@code --allow} permits a removal nevertheless.
 *
 * <p>A changed setting can do harm too. {@link HarmTable} classifies every setting. {@link QueueHarms},
 * {@link LimitHarms} and {@link RoutingHarms} compare a change in the harmful direction with the recent use (ADR 0264).
 */
@NullMarked
package io.sluice.tenantmanager.service.inuse;

import org.jspecify.annotations.NullMarked;
