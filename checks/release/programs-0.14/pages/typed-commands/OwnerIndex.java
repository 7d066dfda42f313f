import io.concordat.api.KeyRange;
import io.concordat.api.StateMap;

final class OwnerIndex {
    /** Indexes the next 1,000 items. Returns whether the index is complete. */
    static boolean build(StateMap<String> ownerOfItem, StateMap<String> byOwner, StateMap<String> progress) {
        String last = progress.get("last");
        var page = ownerOfItem.entries((last == null ? KeyRange.all() : KeyRange.all().after(last)).limit(1_000));
        if (page.isEmpty()) {
            progress.put("complete", "");
            return true;
        }
        page.forEach(item -> byOwner.put(item.getValue() + "/" + item.getKey(), ""));
        progress.put("last", page.get(page.size() - 1).getKey());
        return false;
    }
}
