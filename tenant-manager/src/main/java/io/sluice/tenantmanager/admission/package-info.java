/**
 * Applies the rate limits and quotas of tenants from local memory, with one {@code Gate} for each tenant (ADR 0025, ADR
 * 0114). In a cluster, the token buckets come from the package {@code lease}.
 */
@NullMarked
package io.sluice.tenantmanager.admission;

import org.jspecify.annotations.NullMarked;
