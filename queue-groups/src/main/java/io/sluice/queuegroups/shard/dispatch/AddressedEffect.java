package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;

/**
 * An effect on its way to the verticle that performs it. Immutable.
 *
 * @param origin packed origin of the gateway loop that is to be told
 */
record AddressedEffect(long origin, Effect effect) {}
