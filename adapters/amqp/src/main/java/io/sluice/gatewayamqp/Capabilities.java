package io.sluice.gatewayamqp;

import io.sluice.protocol.GroupForm;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

/** The capabilities that the mapping of JMS gives to connections and to the ends of links. */
final class Capabilities {
    static final String SOLE_CONNECTION = "sole-connection-for-container";

    private static final Set<String> OF_NODES =
            Set.of("queue", "topic", "temporary-queue", "temporary-topic", "shared", "global");

    private Capabilities() {}

    static boolean has(Symbol @Nullable [] capabilities, String name) {
        return capabilities != null && Arrays.asList(capabilities).contains(Symbol.valueOf(name));
    }

    static Symbol[] of(String... names) {
        return Stream.of(names).map(Symbol::valueOf).toArray(Symbol[]::new);
    }

    static Symbol[] ofConnection(boolean sole) {
        Symbol[] all = of("ANONYMOUS-RELAY", "DELAYED_DELIVERY", "SHARED-SUBS", SOLE_CONNECTION);
        return sole ? all : Arrays.copyOf(all, all.length - 1);
    }

    /** Those of a source or target that are in force; null for none. */
    static Symbol @Nullable [] granted(Symbol @Nullable [] wanted) {
        Symbol[] granted =
                of(OF_NODES.stream().filter(name -> has(wanted, name)).sorted().toArray(String[]::new));
        return granted.length == 0 ? null : granted;
    }

    /** The form that a source or target asks for; null for any. */
    static @Nullable GroupForm form(Symbol @Nullable [] wanted) {
        if (has(wanted, "topic") || has(wanted, "temporary-topic")) {
            return GroupForm.TOPIC;
        }
        return has(wanted, "queue") ? GroupForm.WORK : null;
    }
}
