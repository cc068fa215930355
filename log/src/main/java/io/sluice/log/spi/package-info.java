/** The file system interface of the log, which tests can replace. */
@NullMarked
package io.sluice.log.spi;

import org.jspecify.annotations.NullMarked;
