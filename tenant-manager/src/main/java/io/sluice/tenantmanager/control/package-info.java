/**
 * The deterministic state machine of the control shard, which is the Raft log that stores tenants, API keys, queue
 * definitions and the cluster's nodes. Its entries are JSON (ADR 0004). The package {@code rules} decides how a
 * {@code command} changes the {@code state}. Most other packages contain the state's records.
 */
@NullMarked
package io.sluice.tenantmanager.control;

import org.jspecify.annotations.NullMarked;
