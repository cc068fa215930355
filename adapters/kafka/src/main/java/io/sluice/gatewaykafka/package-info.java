/** Serves streams as topics to clients of Apache Kafka. */
@NullMarked
package io.sluice.gatewaykafka;

import org.jspecify.annotations.NullMarked;
