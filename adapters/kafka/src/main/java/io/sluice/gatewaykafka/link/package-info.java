/** What a handler of requests sees of its client and its node. */
@NullMarked
package io.sluice.gatewaykafka.link;

import org.jspecify.annotations.NullMarked;
