/** The members of one consumer group with {@code group.protocol=consumer}. It uses no socket, clock or log. */
@NullMarked
package io.sluice.gatewaykafka.groups.epochs;

import org.jspecify.annotations.NullMarked;
