/** Converts between the messages of AMQP 0-9-1 and the stored form. */
@NullMarked
package io.sluice.gatewayamqp091.message;

import org.jspecify.annotations.NullMarked;
