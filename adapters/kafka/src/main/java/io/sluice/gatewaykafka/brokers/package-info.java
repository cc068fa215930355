/** The nodes of the cluster as Kafka's clients see them. */
@NullMarked
package io.sluice.gatewaykafka.brokers;

import org.jspecify.annotations.NullMarked;
