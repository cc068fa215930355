/**
 * Samples the metrics of all tenants once a second, for the console, the admin API and the checks of {@code --safe}.
 * Start with {@code Samples}.
 */
@NullMarked
package io.sluice.tenantmanager.samples;

import org.jspecify.annotations.NullMarked;
