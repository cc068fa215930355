/** Reads of streams by offset, for clients that track their own offsets. */
@NullMarked
package io.sluice.gateway.read;

import org.jspecify.annotations.NullMarked;
