/** {@code bench peers}, which gives Sluice and other brokers the same load, each through its own Java client. */
@NullMarked
package io.sluice.benchmark.peers;

import org.jspecify.annotations.NullMarked;
