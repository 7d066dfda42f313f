package example.parts;

import io.concordat.api.Command;
import org.jspecify.annotations.NullMarked;

/** A second version, in which each party has its own ids. */
@NullMarked
final class PartyOrders extends Orders {
    PartyOrders() {
        super("2", RETENTION);
    }

    static String partyOf(Command context) {
        return context.clientName().orElse("").replaceAll("^member-|\\..*", "");
    }

    @Override
    protected Reply execute(Request request, Command context) {
        String id = request instanceof Several several ? several.ids().get(0) : ((Place) request).id();
        return ids().oncePer(partyOf(context), id, context, REUSED, () -> place(0, context));
    }
}
