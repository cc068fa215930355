/** {@code bench kafka}, which runs Kafka's tools and Java client against a node and against Kafka. */
@NullMarked
package io.sluice.benchmark.adapters.kafka;

import org.jspecify.annotations.NullMarked;
