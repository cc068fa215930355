package io.sluice.connect.jdbc;

import io.sluice.connect.settings.YamlSection;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;

/** Address and credentials of a database. User and password may be empty. */
public record JdbcDatabase(String url, String user, String password) {
    private static final int ANSWER_WAIT_MS = 120_000;

    public JdbcDatabase {
        var unused = SqlDialect.of(url);
        if (url.matches("[^?]*//[^?]*@.*")) {
            throw new IllegalArgumentException("a JDBC URL has no USER:PASSWORD@: use the settings user and password");
        }
    }

    public static JdbcDatabase of(YamlSection settings) {
        settings.allow(List.of("url", "user", "password"));
        return settings.checked(
                "url",
                () -> new JdbcDatabase(settings.text("url"), settings.text("user", ""), settings.text("password", "")));
    }

    public SqlDialect dialect() {
        return SqlDialect.of(url);
    }

    public Properties credentials() {
        Properties properties = new Properties();
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
        }
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
        }
        return properties;
    }

    /** Opens a connection without auto-commit, in which each statement sees all that was committed before it. */
    public SqlSession open() throws SQLException {
        Connection connection = DriverManager.getConnection(url, credentials());
        try {
            if (connection.getNetworkTimeout() == 0) {
                connection.setNetworkTimeout(Runnable::run, ANSWER_WAIT_MS);
            }
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            SqlSession session = new SqlSession(connection, dialect());
            session.execute(dialect().setup());
            connection.setAutoCommit(false);
            return session;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Drivers quote the URL in some errors. */
    public String redact(String text) {
        return text.replace(url, toString()).replaceAll("(?i)(password=)[^&;\\s]+", "$1***");
    }

    /** Without parameters, which may hold a password. */
    @Override
    public String toString() {
        return url.replaceFirst("(?s)[?;].*", "");
    }
}
