/** Groups on their way from one shard to another (ADR 0030). */
@NullMarked
package io.sluice.queuegroups.machine.move;

import org.jspecify.annotations.NullMarked;
