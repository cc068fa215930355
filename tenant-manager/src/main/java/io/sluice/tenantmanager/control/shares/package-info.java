/** Offers of streams to other tenants, and the links that copy these streams into queues. */
@NullMarked
package io.sluice.tenantmanager.control.shares;

import org.jspecify.annotations.NullMarked;
