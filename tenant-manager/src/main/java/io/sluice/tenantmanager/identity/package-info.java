/**
 * Verifies JWTs and client certificates. The providers' keys are fetched in advance, so that no login waits (ADR 0092).
 */
@NullMarked
package io.sluice.tenantmanager.identity;

import org.jspecify.annotations.NullMarked;
