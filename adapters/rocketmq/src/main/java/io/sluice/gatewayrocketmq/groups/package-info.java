/** Consumer groups: their coordinators, and the calls by which the connections on any node reach them. */
@NullMarked
package io.sluice.gatewayrocketmq.groups;

import org.jspecify.annotations.NullMarked;
