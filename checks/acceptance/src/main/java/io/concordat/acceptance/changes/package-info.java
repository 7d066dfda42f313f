/** Programs for the scripts in which a cluster changes under load. */
package io.concordat.acceptance.changes;
