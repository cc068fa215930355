/** XPath on message bodies, which only a shard's leader evaluates. */
@NullMarked
package io.sluice.queuegroups.shard.xml;

import org.jspecify.annotations.NullMarked;
