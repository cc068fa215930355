/** Validates requests against the OpenAPI description, and explains the violations. */
@NullMarked
package io.sluice.tenantmanager.rest.validation;

import org.jspecify.annotations.NullMarked;
