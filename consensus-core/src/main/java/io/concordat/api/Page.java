package io.concordat.api;

import java.util.List;
import java.util.Optional;

/**
 * Some rows of a selection. It may be the reply to a query.
 *
 * @param next for the following page; empty if this is the last one
 */
public record Page<V>(List<V> rows, Optional<Cursor> next) {}
