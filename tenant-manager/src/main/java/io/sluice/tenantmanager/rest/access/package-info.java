/** Authenticates and authorizes the requests of the admin API, and charges them to their tenants. */
@NullMarked
package io.sluice.tenantmanager.rest.access;

import org.jspecify.annotations.NullMarked;
