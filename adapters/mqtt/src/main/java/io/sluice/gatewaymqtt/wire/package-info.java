/** Packets of MQTT, and the form in which its messages are stored. */
@NullMarked
package io.sluice.gatewaymqtt.wire;

import org.jspecify.annotations.NullMarked;
