/** What the adapter needs of the node. */
@NullMarked
package io.sluice.gatewayrocketmq.spi;

import org.jspecify.annotations.NullMarked;
