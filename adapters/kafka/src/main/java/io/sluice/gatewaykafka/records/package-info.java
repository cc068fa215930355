/** Turns Kafka's record batches into messages, and messages of any protocol into record batches. */
@NullMarked
package io.sluice.gatewaykafka.records;

import org.jspecify.annotations.NullMarked;
