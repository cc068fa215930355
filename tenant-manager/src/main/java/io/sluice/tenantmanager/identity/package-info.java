/** Checks JWTs and certificates, and calls the providers that issue JWTs. */
@NullMarked
package io.sluice.tenantmanager.identity;

import org.jspecify.annotations.NullMarked;
