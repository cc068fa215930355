/** The interfaces that the surrounding node implements for the tenant manager. */
@NullMarked
package io.sluice.tenantmanager.spi;

import org.jspecify.annotations.NullMarked;
