package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.RoutingChange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

/**
 * A stored binding. Only its stamp of use changes.
 */
final class Binding {
    /** Tenants choose all of these fields, so hash tables could be made to collide. */
    static final Comparator<Binding> BY_CONTENT = Comparator.comparingLong(Binding::queueId)
            .thenComparing(binding -> binding.queueId == 0 ? binding.spec.destination() : "")
            .thenComparing(binding -> binding.spec.key())
            .thenComparing(binding -> binding.spec.arguments().keySet().toArray(String[]::new), Arrays::compare)
            .thenComparing(binding -> binding.spec.arguments().values().toArray(String[]::new), Arrays::compare);

    static final Comparator<Binding> BY_ID = Comparator.comparingLong(Binding::id);

    private static final int BASE_BYTES = 370;
    private static final int ARGUMENT_BYTES = 130;

    private final long id;
    private final BindingSpec spec;
    private final long queueId;
    long useStamp;

    /**
     * @param id unique in its group; later bindings have greater ones
     * @param queueId of its destination; 0 for an exchange
     */
    Binding(long id, BindingSpec spec, long queueId) {
        this.id = id;
        this.spec = spec;
        this.queueId = queueId;
    }

    long id() {
        return id;
    }

    BindingSpec spec() {
        return spec;
    }

    long queueId() {
        return queueId;
    }

    /** About the memory that it takes, with its share of the indexes. */
    long heapBytes() {
        return BASE_BYTES
                + (long) ARGUMENT_BYTES * spec.arguments().size()
                + 2L * new RoutingChange.Bind(spec).toBytes().length;
    }

    boolean matches(Map<String, String> headers) {
        String mode = spec.arguments().getOrDefault(BindingSpec.MATCH, "all");
        boolean any = mode.startsWith("any");
        for (Map.Entry<String, String> argument : spec.arguments().entrySet()) {
            String name = argument.getKey();
            if (name.equals(BindingSpec.MATCH) || name.startsWith("x-") && !mode.endsWith("-with-x")) {
                continue;
            }
            String value = headers.get(name);
            boolean same = value != null
                    && (argument.getValue().equals(BindingSpec.PRESENT)
                            || argument.getValue().equals(value));
            if (same == any) {
                return any;
            }
        }
        return !any;
    }
}
