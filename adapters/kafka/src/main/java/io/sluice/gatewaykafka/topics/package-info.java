/** Shows the streams of a queue group as Kafka's topics. Pure. */
@NullMarked
package io.sluice.gatewaykafka.topics;

import org.jspecify.annotations.NullMarked;
