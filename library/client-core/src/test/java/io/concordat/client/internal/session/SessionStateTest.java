package io.concordat.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.client.internal.session.SessionState.Event;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SessionStateTest {
    private static final String ILLEGAL = "-";

    @ParameterizedTest
    @CsvSource({
        //         SENT     GRANTED TAKEN_OVER RENEWED CLOSE_ASKED      ENDED
        "NEW,      OPENING  OPEN    RESUMING   -       CLOSING_NEW      LOST",
        "OPENING,  OPENING  OPEN    RESUMING   -       CLOSING_OPENING  LOST",
        "RESUMING, RESUMING -       -          OPEN    CLOSING_RESUMING LOST",
        "OPEN,     OPEN     -       -          OPEN    CLOSING_OPEN     LOST",
        "LOST,     LOST     -       -          -       CLOSED           -"
    })
    void onlyTheTransitionsOfTheTableAreLegal(SessionState state, String row) {
        assertThat(Stream.of(Event.values()).map(event -> after(state, event))).containsExactly(row.split(" +"));
    }

    /** Another thread may close the session between the loop's look at the state and its next event. */
    @ParameterizedTest
    @EnumSource
    void closingBeforeAnEventEqualsClosingAfterIt(SessionState state) {
        for (Event event : Event.values()) {
            assertThat(after(state, Event.CLOSE_ASKED, event)).isEqualTo(after(state, event, Event.CLOSE_ASKED));
        }
    }

    private static String after(SessionState first, Event... events) {
        SessionState state = first;
        try {
            for (Event event : events) {
                state = state.after(event);
            }
            return state.name();
        } catch (IllegalStateException e) {
            return ILLEGAL;
        }
    }
}
