package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.ErrorCode;

/** Why a change of the routing was not made, or a message was not routed. */
public record RoutingRefusal(ErrorCode code, String message) {
    static RoutingRefusal noExchange(String name) {
        return new RoutingRefusal(ErrorCode.NOT_FOUND, "no exchange '" + name + "': declare it first");
    }
}
