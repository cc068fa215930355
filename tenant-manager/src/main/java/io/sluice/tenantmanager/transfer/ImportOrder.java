package io.sluice.tenantmanager.transfer;

import org.jspecify.annotations.Nullable;

/**
 * The options of a tenant's import.
 *
 * @param name the name of the new tenant; null for the name in the archive
 * @param dryRun whether the archive is only checked
 * @param holdExpiry whether the imported queues get an expiry hold
 */
public record ImportOrder(@Nullable String name, boolean dryRun, boolean holdExpiry) {}
