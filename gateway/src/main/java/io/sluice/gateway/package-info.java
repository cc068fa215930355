/** Listeners, sessions, and the binary and the JSON protocol. Other protocols use {@code spi}. */
@NullMarked
package io.sluice.gateway;

import org.jspecify.annotations.NullMarked;
