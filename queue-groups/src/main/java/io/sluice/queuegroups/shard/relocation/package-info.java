/** Frees sparse log segments by appending their live messages again. */
@NullMarked
package io.sluice.queuegroups.shard.relocation;

import org.jspecify.annotations.NullMarked;
