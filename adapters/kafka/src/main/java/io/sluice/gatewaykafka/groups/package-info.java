/** Reads and answers Kafka's requests about consumer groups and their offsets. */
@NullMarked
package io.sluice.gatewaykafka.groups;

import org.jspecify.annotations.NullMarked;
