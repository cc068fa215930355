/** The part of RabbitMQ's management API that autoscalers, monitors and frameworks call, with a tenant's API key. */
@NullMarked
package io.sluice.tenantmanager.rest.rabbit;

import org.jspecify.annotations.NullMarked;
