/** Authenticates and authorizes the requests of the admin API, and counts them against their tenants' limits. */
@NullMarked
package io.sluice.tenantmanager.rest.access;

import org.jspecify.annotations.NullMarked;
