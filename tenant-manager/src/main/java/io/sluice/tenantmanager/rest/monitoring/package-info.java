/** Routes and metrics that show connections, events, current traffic and usage. */
@NullMarked
package io.sluice.tenantmanager.rest.monitoring;

import org.jspecify.annotations.NullMarked;
