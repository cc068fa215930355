/** Message selectors: conditions on headers in SQL, and on XML bodies in XPath. Each evaluation has a step limit. */
@NullMarked
package io.sluice.protocol.selector;

import org.jspecify.annotations.NullMarked;
