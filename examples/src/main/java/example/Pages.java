package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;

/**
 * A content store: every version of a page is kept, an old one can be brought back, and only authors with permission
 * may write. Readers follow a page live, at whichever member they are connected to.
 *
 * <p>Who an author is must be proved to the program in front of the store, for example by a login. The store trusts it.
 */
public final class Pages extends TypedStateMachine<Pages.Request, Pages.Reply> {
    public static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);

    /** What can be asked. */
    public sealed interface Request {
        /**
         * Stores a new version. The first author of a page owns it.
         *
         * @param after the version that the author has seen; 0 for a new page. Another one means that another
         *     author was faster
         */
        record Write(String page, String author, long after, String text) implements Request {}

        /** Makes an old version the newest again. */
        record Rollback(String page, String author, long version) implements Request {}

        /** Lets {@code writer} write a page of {@code owner}, or no longer. */
        record Permit(String page, String owner, String writer, boolean allowed) implements Request {}

        /** {@code version} 0: the newest. */
        record Read(String page, long version) implements Request {}

        /** For a reader that has missed changes. */
        record Reload(String page) implements Request {}
    }

    /** What is answered. */
    public sealed interface Reply {
        record Version(long number, String author, String text) implements Reply {}

        /** The newest version as of the batch {@code index}; empty if the page does not exist. */
        record Reloaded(long index, Optional<Version> newest) implements Reply {}

        record Permitted(List<String> writers) implements Reply {}

        record Declined(String reason) implements Reply {}
    }

    /** What is stored of a page beside its versions; the first writer is its owner. */
    public record Page(long newest, List<String> writers) {}

    private StateMap<Page> pages;
    private StateMap<Reply.Version> versions;

    public Pages() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        pages = new StateMap<>(state, "pages", RecordCodec.of(Page.class).asOf(version()));
        versions = new StateMap<>(
                state, "versions", RecordCodec.of(Reply.Version.class).asOf(version()));
    }

    @Override
    protected Reply execute(Request request, Command command) {
        if (request instanceof Request.Write write) {
            Page page = pages.getOrDefault(write.page(), new Page(0, List.of(write.author())));
            if (!page.writers().contains(write.author())) {
                return new Reply.Declined(write.author() + " may not write " + write.page());
            }
            if (page.newest() != write.after()) {
                return new Reply.Declined("the newest version is " + page.newest() + ", not " + write.after());
            }
            return store(write.page(), page, write.author(), write.text());
        }
        if (request instanceof Request.Rollback rollback) {
            Page page = pages.get(rollback.page());
            Reply.Version old = versions.get(key(rollback.page(), rollback.version()));
            if (page == null || old == null) {
                return new Reply.Declined("there is no version " + rollback.version() + " of " + rollback.page());
            }
            if (!page.writers().contains(rollback.author())) {
                return new Reply.Declined(rollback.author() + " may not write " + rollback.page());
            }
            return store(rollback.page(), page, rollback.author(), old.text());
        }
        if (request instanceof Request.Permit permit) {
            Page page = pages.get(permit.page());
            if (page == null || !page.writers().get(0).equals(permit.owner())) {
                return new Reply.Declined(permit.owner() + " does not own " + permit.page());
            }
            // Sorted, because the order of a hash set differs between replicas.
            TreeSet<String> others = new TreeSet<>(page.writers());
            if (permit.allowed()) {
                others.add(permit.writer());
            } else {
                others.remove(permit.writer());
            }
            others.remove(permit.owner());
            List<String> writers = new ArrayList<>(List.of(permit.owner()));
            writers.addAll(others);
            pages.put(permit.page(), new Page(page.newest(), writers));
            return new Reply.Permitted(writers);
        }
        return new Reply.Declined("send reads as queries");
    }

    private Reply store(String name, Page page, String author, String text) {
        Reply.Version version = new Reply.Version(page.newest() + 1, author, text);
        versions.put(key(name, version.number()), version);
        pages.put(name, new Page(version.number(), page.writers()));
        return version;
    }

    @Override
    protected Reply answer(Request request, Query query) {
        if (request instanceof Request.Reload reload) {
            Optional<Page> page = Optional.ofNullable(pages.get(reload.page()));
            return new Reply.Reloaded(
                    query.index(), page.map(found -> versions.get(key(reload.page(), found.newest()))));
        }
        if (!(request instanceof Request.Read read)) {
            return new Reply.Declined("send changes as commands");
        }
        Page page = pages.get(read.page());
        long number = read.version() == 0 && page != null ? page.newest() : read.version();
        Reply.Version version = versions.get(key(read.page(), number));
        return version == null ? new Reply.Declined("there is no such version of " + read.page()) : version;
    }

    private static String key(String page, long version) {
        return page + "/" + version;
    }

    /** Three members; an author writes, and a reader follows at the third. */
    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("pages", Pages::new).start()) {
            TypedGroup<Request, Reply> pages = cluster.group("pages", CODEC);
            CountDownLatch shown = new CountDownLatch(1);
            AutoCloseable reader = cluster.node(3).listen("pages", 0, new LivePage(pages, "news", version -> {
                System.out.println("live at member 3: " + version);
                if (version.number() == 3) {
                    shown.countDown();
                }
            }));
            pages.submit(new Request.Write("news", "ann", 0, "Rain tomorrow")).get();
            System.out.println(pages.submit(new Request.Write("news", "ben", 1, "Sun tomorrow"))
                    .get());
            pages.submit(new Request.Permit("news", "ann", "ben", true)).get();
            pages.submit(new Request.Write("news", "ben", 1, "Sun tomorrow")).get();
            pages.submit(new Request.Rollback("news", "ann", 1)).get();
            System.out.println(
                    "read back: " + pages.query(new Request.Read("news", 0)).get());
            shown.await(); // the listener has a thread of its own
            reader.close();
        }
    }
}
