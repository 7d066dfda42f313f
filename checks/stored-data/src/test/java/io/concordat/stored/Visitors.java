package io.concordat.stored;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;

/**
 * Keeps the name of each page's last visitor in a keyed store. The command {@code -PAGE} deletes a page. The stored
 * samples were written with this machine, without its fix.
 */
final class Visitors extends TypedStateMachine<String, String> {
    static final Codec.Pair<String, String> CODEC = RecordCodec.pair(String.class, String.class);

    /** Without the fix, a visit of this page throws after its write. */
    static final String BROKEN = "broken";

    private final KeyedStore store;
    private final boolean fixed;

    Visitors(KeyedStore store, boolean fixed) {
        super(CODEC);
        this.store = store;
        this.fixed = fixed;
    }

    @Override
    public DurableStore durableStore() {
        return store;
    }

    @Override
    protected String execute(String page, Command context) {
        if (page.startsWith("-")) {
            pages().remove(page.substring(1));
        } else {
            pages().put(page, context.clientName().orElse(""));
        }
        if (page.equals(BROKEN) && !fixed) {
            throw new IllegalStateException("the page is broken");
        }
        return page;
    }

    /** One line {@code PAGE=VISITOR} for each page with the prefix. */
    @Override
    protected String answer(String prefix, Query context) {
        StringBuilder lines = new StringBuilder();
        pages().forEach(prefix, (page, visitor) -> lines.append(page + "=" + visitor + "\n"));
        return lines.toString();
    }

    private StateMap<String> pages() {
        return new StateMap<>(store.state(), "pages", CODEC.replies());
    }
}
