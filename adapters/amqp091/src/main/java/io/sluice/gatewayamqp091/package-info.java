/**
 * AMQP 0-9-1 as RabbitMQ speaks it. {@code RabbitConnection} takes a client's frames and gives them to its
 * {@code RabbitChannel}s, which keep their order and translate them for the gateway.
 *
 * <p>All but {@link io.sluice.gatewayamqp091.RabbitProtocol} is confined to the connection's event loop.
 */
@NullMarked
package io.sluice.gatewayamqp091;

import org.jspecify.annotations.NullMarked;
