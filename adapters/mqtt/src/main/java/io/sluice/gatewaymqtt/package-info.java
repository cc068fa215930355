/**
 * Serves clients of MQTT 3.1.1 and 5. Start with {@code MqttLink}, which is one connection. All but
 * {@code MqttProtocol} is confined to one event loop.
 */
@NullMarked
package io.sluice.gatewaymqtt;

import org.jspecify.annotations.NullMarked;
