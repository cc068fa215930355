package io.sluice.tenantmanager.control.tenants;

/**
 * The facts that decide whether a soft-deleted tenant may be purged before its grace period ends. Immutable.
 *
 * @param chosen whether the deletion named its grace period, which is then never cut short
 * @param heapBytes the heap that its shards reported at the deletion; 0 if it had no messages, or they did not respond
 */
public record GraceTerms(boolean chosen, long heapBytes) {}
