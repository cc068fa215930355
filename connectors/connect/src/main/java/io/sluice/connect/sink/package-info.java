/** Writes messages to a table. */
@NullMarked
package io.sluice.connect.sink;

import org.jspecify.annotations.NullMarked;
