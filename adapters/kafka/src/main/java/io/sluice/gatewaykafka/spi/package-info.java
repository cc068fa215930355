/** The services that the node provides to the adapter. */
@NullMarked
package io.sluice.gatewaykafka.spi;

import org.jspecify.annotations.NullMarked;
