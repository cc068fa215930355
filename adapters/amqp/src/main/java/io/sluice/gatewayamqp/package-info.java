/**
 * AMQP 1.0 with its mapping of JMS. An {@code AmqpConnection} has sessions, and these have links: {@code IncomingLink}
 * for senders and coordinators, {@code ConsumerLink} and {@code BrowserLink} for receivers. Everything of a connection
 * is confined to its event loop.
 */
@NullMarked
package io.sluice.gatewayamqp;

import org.jspecify.annotations.NullMarked;
