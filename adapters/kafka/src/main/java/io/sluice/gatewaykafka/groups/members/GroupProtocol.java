package io.sluice.gatewaykafka.groups.members;

import org.jspecify.annotations.Nullable;

/**
 * The protocol of a generation. A part is null where a request or a refusal does not name it.
 *
 * @param type such as {@code consumer}
 * @param name for consumers, that of the assignor
 */
public record GroupProtocol(@Nullable String type, @Nullable String name) {
    public static final GroupProtocol UNNAMED = new GroupProtocol(null, null);
}
