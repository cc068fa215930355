package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A request about the exchanges, bindings or policies of a queue group. Repeating one changes nothing.
 *
 * <p>Each is {@code FORBIDDEN} for the default exchange, and {@code TOO_LARGE} if it has a {@link #problem}. A new
 * exchange or binding over a limit is {@code QUOTA_EXCEEDED}.
 */
public sealed interface RoutingChange {
    /** Which size or rule it breaks, for people, or null. */
    @Nullable
    String problem();

    /** Only for one without a {@link #problem}. */
    byte[] toBytes();

    /** What must be in force before it is logged. */
    default FormatFeature feature() {
        return FormatFeature.BROKER_PROTOCOLS;
    }

    /** @throws IllegalArgumentException for bytes that {@link #toBytes} did not write */
    static RoutingChange ofBytes(byte[] bytes) {
        return RoutingFields.decode(bytes, RoutingChange::read);
    }

    private static RoutingChange read(ByteBuf in) {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> new DeclareExchange(ExchangeSpec.read(in));
            case 2 -> new FindExchange(RoutingFields.text(in));
            case 3 -> {
                boolean ifUnused = in.readBoolean();
                yield new DeleteExchange(RoutingFields.text(in), ifUnused);
            }
            case 4 -> new Bind(BindingSpec.read(in));
            case 5 -> new Unbind(BindingSpec.read(in));
            case 6 -> new PutPolicy(PolicySpec.read(in));
            case 7 -> new DeletePolicy(RoutingFields.text(in));
            default -> throw new IllegalArgumentException("the kind of change must be 1 to 7, is " + kind);
        };
    }

    /** {@code CONFLICT} if it exists with other properties; {@code FORBIDDEN} for a new one with a reserved name. */
    record DeclareExchange(ExchangeSpec exchange) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return exchange.problem();
        }

        @Override
        public FormatFeature feature() {
            return exchange.type().isPlugIn() ? FormatFeature.PLUG_IN_EXCHANGES : FormatFeature.BROKER_PROTOCOLS;
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> exchange.write(out.writeByte(1)));
        }
    }

    /** A passive declaration: {@code NOT_FOUND} unless the exchange exists. */
    record FindExchange(String name) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return RoutingFields.lengthProblem(name);
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> RoutingFields.text(out.writeByte(2), name));
        }
    }

    /**
     * Deletes it with the bindings from and to it. Succeeds for a missing one; {@code FORBIDDEN} for a reserved name.
     *
     * @param ifUnused {@code CONFLICT} if it is the source of a binding
     */
    record DeleteExchange(String name, boolean ifUnused) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return RoutingFields.lengthProblem(name);
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(
                    out -> RoutingFields.text(out.writeByte(3).writeBoolean(ifUnused), name));
        }
    }

    /** {@code NOT_FOUND} if an end is missing; {@code CONFLICT} for an unknown x-match at a headers exchange. */
    record Bind(BindingSpec binding) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return binding.problem();
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> binding.write(out.writeByte(4)));
        }

        /** Returns the length of {@link #toBytes} without encoding the binding. */
        public int sizeBytes() {
            return Byte.BYTES + binding.sizeBytes();
        }
    }

    /** Succeeds also if the binding, or one of its ends, is missing. */
    record Unbind(BindingSpec binding) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return binding.problem();
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> binding.write(out.writeByte(5)));
        }
    }

    /** Makes the policy, or replaces the one of its name. Only the admin API sends it. */
    record PutPolicy(PolicySpec policy) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return policy.problem();
        }

        @Override
        public FormatFeature feature() {
            return FormatFeature.POLICIES;
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> policy.write(out.writeByte(6)));
        }
    }

    /** Succeeds for a missing one. Only the admin API sends it. */
    record DeletePolicy(String name) implements RoutingChange {
        @Override
        public @Nullable String problem() {
            return RoutingFields.lengthProblem(name);
        }

        @Override
        public FormatFeature feature() {
            return FormatFeature.POLICIES;
        }

        @Override
        public byte[] toBytes() {
            return RoutingFields.encode(out -> RoutingFields.text(out.writeByte(7), name));
        }
    }
}
