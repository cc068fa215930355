/** Converts between the messages of AMQP 1.0 and the stored form. */
@NullMarked
package io.sluice.gatewayamqp.message;

import org.jspecify.annotations.NullMarked;
