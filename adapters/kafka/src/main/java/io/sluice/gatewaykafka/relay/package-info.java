/**
 * Lets any node serve the requests about consumer groups. A node that is not the coordinator sends the request's bytes
 * there ({@code RelaySender}), where the usual handler serves them ({@code RelayServer}).
 */
@NullMarked
package io.sluice.gatewaykafka.relay;

import org.jspecify.annotations.NullMarked;
