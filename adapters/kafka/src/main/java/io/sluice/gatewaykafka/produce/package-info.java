/** Stores the batches of producers: each once, in order, and within the tenant's rates. */
@NullMarked
package io.sluice.gatewaykafka.produce;

import org.jspecify.annotations.NullMarked;
