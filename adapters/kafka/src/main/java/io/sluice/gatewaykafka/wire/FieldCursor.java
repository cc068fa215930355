package io.sluice.gatewaykafka.wire;

import java.util.List;
import java.util.function.Consumer;

/** Goes through the fields of a structure in their order, and passes those that nobody names. */
final class FieldCursor {
    private final int version;
    private final Consumer<Field> pass;
    private List<Field> fields;
    private int next;

    /** @param pass gets each field of that version that is not named */
    FieldCursor(List<Field> fields, int version, Consumer<Field> pass) {
        this.fields = fields;
        this.version = version;
        this.pass = pass;
    }

    /** The field need not exist in this version. */
    Field seek(String name) {
        while (next < fields.size()) {
            Field field = fields.get(next++);
            if (field.name().equals(name)) {
                return field;
            } else if (exists(field)) {
                pass.accept(field);
            }
        }
        throw new IllegalStateException("the table has no field " + name + " behind those that were named before");
    }

    boolean exists(Field field) {
        return field.versions().has(version);
    }

    /** Whether the present structure has that field in this version. */
    boolean has(String name) {
        return fields.stream().anyMatch(field -> field.name().equals(name) && exists(field));
    }

    boolean mayBeNull(Field field) {
        return field.nullable().has(version);
    }

    /** Runs {@code body} on the fields of one structure, and passes the rest of them. */
    void within(Field structure, Runnable body) {
        List<Field> outer = fields;
        int outerNext = next;
        fields = structure.children();
        next = 0;
        body.run();
        passRest();
        fields = outer;
        next = outerNext;
    }

    void passRest() {
        while (next < fields.size()) {
            Field field = fields.get(next++);
            if (exists(field)) {
                pass.accept(field);
            }
        }
    }
}
