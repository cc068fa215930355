/** The interfaces and values through which other modules use the tenant manager. */
@NullMarked
package io.sluice.tenantmanager.api;

import org.jspecify.annotations.NullMarked;
