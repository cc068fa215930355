/** What the node provides for the adapter. */
@NullMarked
package io.sluice.gatewaykafka.spi;

import org.jspecify.annotations.NullMarked;
