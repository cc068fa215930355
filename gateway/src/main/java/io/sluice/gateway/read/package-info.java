/** Reads of streams by offset, for clients that keep their own places. */
@NullMarked
package io.sluice.gateway.read;

import org.jspecify.annotations.NullMarked;
