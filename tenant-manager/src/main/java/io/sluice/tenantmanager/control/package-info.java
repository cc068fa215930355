/**
 * The deterministic state machine of the control shard, whose entries are JSON (ADR 0004). The package {@code rules}
 * decides how a {@code command} changes the {@code state}. Most other packages contain the state's records.
 */
@NullMarked
package io.sluice.tenantmanager.control;

import org.jspecify.annotations.NullMarked;
