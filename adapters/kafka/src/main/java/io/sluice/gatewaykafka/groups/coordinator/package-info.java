/** Runs the consumer groups that this node coordinates, each on one event loop, and stores them as session states. */
@NullMarked
package io.sluice.gatewaykafka.groups.coordinator;

import org.jspecify.annotations.NullMarked;
