/** The layout of the messages that capture writes and sinks read. */
@NullMarked
package io.sluice.connect.change;

import org.jspecify.annotations.NullMarked;
