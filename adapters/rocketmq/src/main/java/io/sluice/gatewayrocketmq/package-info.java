/** Serves clients of Apache RocketMQ over its Remoting protocol, as name server and broker in one (ADR 0276). */
@NullMarked
package io.sluice.gatewayrocketmq;

import org.jspecify.annotations.NullMarked;
