package io.sluice.connect.postgres;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A type, with its domains resolved.
 *
 * @param name that of a built-in type or of an extension's type; {@code text} for an enum; else empty
 * @param modifier length or precision, or -1; for money the count of its decimals
 * @param baseType a built-in type that holds all its values
 * @param element null unless it is an array
 * @param delimiter what separates its values in an array
 */
public record PgType(
        String name,
        int modifier,
        String baseType,
        @Nullable PgType element,
        String delimiter,
        List<String> labels) {}
