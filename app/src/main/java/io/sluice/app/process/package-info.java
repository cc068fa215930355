/** The node as a process of the operating system: log output, signals and its parent. */
@NullMarked
package io.sluice.app.process;

import org.jspecify.annotations.NullMarked;
