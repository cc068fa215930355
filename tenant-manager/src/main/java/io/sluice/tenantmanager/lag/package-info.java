/**
 * Computes the lag of Kafka consumer groups from their committed offsets and the ends of their streams, and exports it
 * as metrics.
 */
@NullMarked
package io.sluice.tenantmanager.lag;

import org.jspecify.annotations.NullMarked;
