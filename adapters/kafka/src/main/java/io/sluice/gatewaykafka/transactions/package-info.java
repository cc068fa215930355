/** The requests about transactions. Any node serves them, since the shard of the queue group decides each step. */
@NullMarked
package io.sluice.gatewaykafka.transactions;

import org.jspecify.annotations.NullMarked;
