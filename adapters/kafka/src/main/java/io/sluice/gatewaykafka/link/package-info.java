/** The interfaces through which a request handler uses its client and its node. */
@NullMarked
package io.sluice.gatewaykafka.link;

import org.jspecify.annotations.NullMarked;
