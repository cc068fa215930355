/** The encodings of frames and messages, and the stored form of a message. Nothing here knows a connection. */
@NullMarked
package io.sluice.gatewayrocketmq.wire;

import org.jspecify.annotations.NullMarked;
