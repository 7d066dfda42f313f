package example;

import example.Pages.Reply;
import example.Pages.Request;
import io.concordat.api.Changes;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.MalformedException;
import java.time.Duration;
import java.util.function.Consumer;

/** Follows one of the {@link Pages} at a member, and passes on what a live page would push to a browser. */
final class LivePage implements Changes.Listener {
    private final TypedGroup<Request, Object> pages;
    private final String page;
    private final Consumer<Reply.Version> show;
    private long reloadedIndex;

    LivePage(TypedGroup<Request, Object> pages, String page, Consumer<Reply.Version> show) {
        this.pages = pages;
        this.page = page;
        this.show = show;
    }

    @Override
    public void applied(Changes changes) {
        if (changes.index() <= reloadedIndex) {
            return; // It would show an older version after a newer one.
        }
        for (Changes.Change change : changes.changes()) {
            try {
                if (writesPage(Pages.CODEC.requests().decode(change.command()))
                        && TypedGroup.reply(change, Pages.CODEC) instanceof Reply.Version version) {
                    show.accept(version);
                }
            } catch (MalformedException e) {
                System.out.println("a malformed request has changed no page: " + e.getMessage());
            }
        }
    }

    private boolean writesPage(Request request) {
        return (request instanceof Request.Write write && page.equals(write.page()))
                || (request instanceof Request.Rollback rollback && page.equals(rollback.page()));
    }

    /** A listener has a thread of its own, so it may wait out an outage. */
    @Override
    public void gap(long index) {
        Pages.Reloaded now =
                pages.within(Duration.ofDays(1)).call(new Request.Reload(page)).join();
        reloadedIndex = now.index();
        now.newest().ifPresent(show);
    }
}
