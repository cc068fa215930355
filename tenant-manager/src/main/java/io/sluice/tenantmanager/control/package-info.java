/**
 * The control shard's pure machine, whose entries are JSON (ADR 0004). The package {@code rules} decides what a
 * {@code command} does to the {@code state}; most other packages have its records.
 */
@NullMarked
package io.sluice.tenantmanager.control;

import org.jspecify.annotations.NullMarked;
