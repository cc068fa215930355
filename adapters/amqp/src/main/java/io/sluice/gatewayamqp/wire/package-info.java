/** Frames and errors of AMQP 1.0. */
@NullMarked
package io.sluice.gatewayamqp.wire;

import org.jspecify.annotations.NullMarked;
