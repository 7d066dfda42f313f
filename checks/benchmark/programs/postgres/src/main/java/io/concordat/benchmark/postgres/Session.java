package io.concordat.benchmark.postgres;

import io.concordat.benchmark.load.Loopback;
import io.concordat.benchmark.load.Tally;
import io.concordat.benchmark.load.Transfer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A connection to the primary, for one thread. The driver keeps its statements prepared on the server. */
final class Session {
    private final Connection connection;

    Session(int port, String password) throws SQLException {
        connection = DriverManager.getConnection(
                "jdbc:postgresql://" + Loopback.at(port) + "/postgres", "benchmark", password);
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    long book(Transfer transfer) throws SQLException {
        Object[] values = {transfer.id(), transfer.from(), transfer.to(), transfer.cents(), transfer.purpose()};
        return number("select transfer(?, ?, ?, ?, ?)", values);
    }

    long number(String sql, Object... parameters) throws SQLException {
        return numbers(sql, parameters).get(0);
    }

    /** One transaction in one round trip. */
    List<Long> numbers(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<Long> numbers = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    numbers.add(rows.getLong(1));
                }
            }
            return numbers;
        }
    }

    /** Receives the transfers that a statement returns, and commits only then, as a relay must. */
    Tally tally(String sql) throws SQLException {
        Tally sum = Tally.NONE;
        connection.setAutoCommit(false);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(10_000);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    sum = sum.plus(Tally.of(new Transfer(
                            rows.getObject("id", UUID.class),
                            rows.getString("source"),
                            rows.getString("target"),
                            rows.getLong("cents"),
                            rows.getString("purpose"))));
                }
            }
        }
        connection.commit();
        connection.setAutoCommit(true);
        return sum;
    }
}
