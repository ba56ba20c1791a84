/** The admin API: its routes, tokens and document, on one broker and on several nodes. */
package io.rotamq.admin;
