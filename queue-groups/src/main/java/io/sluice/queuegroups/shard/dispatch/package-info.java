/** Performs the machine's effects: reads message bodies and sends events to the gateways. */
@NullMarked
package io.sluice.queuegroups.shard.dispatch;

import org.jspecify.annotations.NullMarked;
