package io.sluice.tenantmanager.transfer;

import org.jspecify.annotations.Nullable;

/**
 * How an archive is to be imported.
 *
 * @param name null for that in the archive
 */
public record ImportOrder(@Nullable String name, boolean dryRun, boolean holdExpiry) {}
