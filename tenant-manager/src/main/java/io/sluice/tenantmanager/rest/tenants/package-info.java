/** Routes that create, change, export and delete tenants. */
@NullMarked
package io.sluice.tenantmanager.rest.tenants;

import org.jspecify.annotations.NullMarked;
