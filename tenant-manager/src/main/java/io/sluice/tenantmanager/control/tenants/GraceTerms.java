package io.sluice.tenantmanager.control.tenants;

/**
 * What decides whether a deleted tenant may be purged early. Immutable.
 *
 * @param chosen whether the deletion named its grace period, which is then never cut short
 * @param heapBytes the heap that its shards reported at the deletion; 0 if it had no messages, or they did not respond
 */
public record GraceTerms(boolean chosen, long heapBytes) {}
