/** The admin API under /v1, with a package of handlers for each subject. Start with {@code AdminRoutes}. */
@NullMarked
package io.sluice.tenantmanager.rest;

import org.jspecify.annotations.NullMarked;
