/** The types, request keys and error codes of Kafka's protocol. */
@NullMarked
package io.sluice.gatewaykafka.wire;

import org.jspecify.annotations.NullMarked;
