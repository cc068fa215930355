/**
 * The pure, deterministic state machine of a shard: log entries in, state and effects out. No clock, random, IO, logger
 * or Vert.x here, and nothing whose iteration order differs between JVMs.
 *
 * <p>Each package uses only those before it: {@code state}, {@code entry}, {@code store}, {@code context},
 * {@code subscription}, {@code exchange}, {@code queue}, {@code group}, {@code move}. Look a part up in its
 * {@code StateMap} before you change it. Never look into a body: it may be encrypted (ADR 0107). Time comes with each
 * entry (ADR 0035). Tests call {@code verify()} after each entry.
 */
@NullMarked
package io.sluice.queuegroups.machine;

import org.jspecify.annotations.NullMarked;
