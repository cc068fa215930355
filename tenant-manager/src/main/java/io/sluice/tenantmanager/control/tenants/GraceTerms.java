package io.sluice.tenantmanager.control.tenants;

/**
 * The facts that decide whether a soft-deleted tenant may be purged early to free heap, before the grace period for
 * undeleting it ends. Immutable.
 *
 * @param chosen whether the delete request named a grace period, which is then never cut short
 * @param heapBytes the tenant's heap that its shards reported at the deletion; 0 if it had no messages, or they did not
 *     respond
 */
public record GraceTerms(boolean chosen, long heapBytes) {}
