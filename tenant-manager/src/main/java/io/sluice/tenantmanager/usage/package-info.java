/** Usage records: collects what shards count and nodes sample, keeps it in the control log, and sums it up. */
@NullMarked
package io.sluice.tenantmanager.usage;

import org.jspecify.annotations.NullMarked;
