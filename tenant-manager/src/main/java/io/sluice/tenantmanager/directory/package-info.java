/** Authenticates clients, and provides the in-memory view of tenants, groups and queues that sessions read. */
@NullMarked
package io.sluice.tenantmanager.directory;

import org.jspecify.annotations.NullMarked;
