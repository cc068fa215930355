/**
 * The parts of a topic or stream: its subscriptions, and the lines of messages that they share. There is a line for
 * each filter or selector, and a subscription is a place in it. See ADR 0080 for streams, ADR 0132 for MQTT.
 */
@NullMarked
package io.sluice.queuegroups.machine.queue.topic;

import org.jspecify.annotations.NullMarked;
