package io.sluice.tenantmanager.transfer;

import org.jspecify.annotations.Nullable;

/**
 * The options of a tenant's import.
 *
 * @param name the name of the new tenant; null for the name in the archive
 * @param dryRun whether the archive is only checked
 * @param holdExpiry whether the expiry of messages is paused in the imported queues, so that messages whose TTL has
 *     passed since the export are not dropped at once
 */
public record ImportOrder(@Nullable String name, boolean dryRun, boolean holdExpiry) {}
