/** The routes for offers and links. */
@NullMarked
package io.sluice.tenantmanager.rest.shares;

import org.jspecify.annotations.NullMarked;
