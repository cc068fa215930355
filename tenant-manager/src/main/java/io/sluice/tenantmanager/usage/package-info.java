/** Collects the usage that shards count and nodes sample, stores it in the control log, and sums it into reports. */
@NullMarked
package io.sluice.tenantmanager.usage;

import org.jspecify.annotations.NullMarked;
