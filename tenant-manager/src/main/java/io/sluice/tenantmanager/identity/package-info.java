/** Checks JWTs and certificates. Keys of providers are fetched ahead, so that no login waits (ADR 0092). */
@NullMarked
package io.sluice.tenantmanager.identity;

import org.jspecify.annotations.NullMarked;
