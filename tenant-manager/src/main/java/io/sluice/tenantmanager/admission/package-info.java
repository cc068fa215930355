/** Rates and quotas of tenants, decided from local memory by one {@code Gate} for each (ADR 0025, ADR 0114). */
@NullMarked
package io.sluice.tenantmanager.admission;

import org.jspecify.annotations.NullMarked;
