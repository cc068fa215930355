/** The members and rebalances of one consumer group, by Kafka's classic protocol. It uses no socket, clock or log. */
@NullMarked
package io.sluice.gatewaykafka.groups.members;

import org.jspecify.annotations.NullMarked;
