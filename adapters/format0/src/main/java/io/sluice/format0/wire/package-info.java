/** Serves binary clients of format 0 by translating their frames and messages. */
@NullMarked
package io.sluice.format0.wire;

import org.jspecify.annotations.NullMarked;
