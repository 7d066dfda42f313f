package example;

import io.concordat.api.OutcomeException;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Any process takes any request: the client finds the leader, and a command is executed once. */
@RestController
class TicketController {
    private final TypedGroup<Tickets.Request, Object> tickets;

    TicketController(ConcordatClient client) {
        tickets = client.group(Tickets.GROUP, Tickets.CODEC);
    }

    @PostMapping("/events/{event}/tickets")
    long buy(@PathVariable String event) {
        return tickets.call(new Tickets.Buy(event)).join();
    }

    @GetMapping("/events/{event}/sold")
    long sold(@PathVariable String event) {
        return tickets.call(new Tickets.CountSold(event)).join();
    }

    /** The message says whether the command was refused or may have been executed. */
    @ExceptionHandler
    ProblemDetail unavailable(OutcomeException failure) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, failure.getMessage());
    }
}
