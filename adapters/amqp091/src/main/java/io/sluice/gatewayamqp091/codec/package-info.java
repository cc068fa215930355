/** Frames, methods, tables and content properties of AMQP 0-9-1, with RabbitMQ's corrections. */
@NullMarked
package io.sluice.gatewayamqp091.codec;

import org.jspecify.annotations.NullMarked;
