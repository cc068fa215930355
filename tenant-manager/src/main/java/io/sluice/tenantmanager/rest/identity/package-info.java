/** Routes for API keys, logins, operators and sign-in. */
@NullMarked
package io.sluice.tenantmanager.rest.identity;

import org.jspecify.annotations.NullMarked;
