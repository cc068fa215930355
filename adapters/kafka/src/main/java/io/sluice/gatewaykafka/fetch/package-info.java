/** Fetch and ListOffsets. Kafka's offset of a record is that of its message minus 1. */
@NullMarked
package io.sluice.gatewaykafka.fetch;

import org.jspecify.annotations.NullMarked;
