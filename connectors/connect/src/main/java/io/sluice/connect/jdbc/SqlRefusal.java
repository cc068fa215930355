package io.sluice.connect.jdbc;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** A database's refusal of rows, as opposed to a failure of the database or of a statement. */
public record SqlRefusal(String reason, boolean byForeignKey) {
    /** SQL states for cardinality, data, constraints, check options, oversized rows and errors raised by triggers. */
    private static final Pattern CAUSED_BY_DATA = Pattern.compile("(21|22|23|44|45).*|01000|54000|P0001");

    private static final Set<String> FOREIGN_KEY_STATES = Set.of("23001", "23503", "23506");
    private static final Set<Integer> FOREIGN_KEY_CODES_OF_MARIADB = Set.of(1216, 1217, 1451, 1452);

    /** @throws SQLException the failure, if the data has not caused it */
    public static SqlRefusal of(SQLException failure) throws SQLException {
        // The exception of a batch quotes the whole statement.
        SQLException cause = Objects.requireNonNullElse(failure.getNextException(), failure);
        String state = String.valueOf(cause.getSQLState());
        if (!CAUSED_BY_DATA.matcher(state).matches()) {
            throw cause;
        }
        return new SqlRefusal(
                String.valueOf(cause.getMessage()).replaceAll("\\s*\\R\\s*", " "),
                FOREIGN_KEY_STATES.contains(state) || FOREIGN_KEY_CODES_OF_MARIADB.contains(cause.getErrorCode()));
    }
}
