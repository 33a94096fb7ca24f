# shellcheck shell=sh
# Reads Tests/suites.ini, whose head describes it. Sourced from the repository's root.

table=Tests/suites.ini

# Prints the names of all suites, in the table's order.
all_suites() { sed -n 's/^\[\(.*\)\]$/\1/p' "$table"; }

# field SUITE KEY: prints a value of a suite. An indented line continues the one before it.
field() {
  awk -v header="[$1]" -v key="$2" '
    /^\[/ { isInSuite = $0 == header }
    /^[^ ]/ { isWanted = isInSuite && $1 == key }
    isWanted && NF > 0 { sub(/^([a-z]+ =)? */, ""); print }
  ' "$table"
}

# suites_where KEY WORD: prints the suites whose value of KEY has that word.
suites_where() {
  awk -v key="$1" -v word="$2" '
    /^\[/ { suite = substr($0, 2, length($0) - 2) }
    $1 == key && $2 == "=" { for (i = 3; i <= NF; i++) if ($i == word) print suite }
  ' "$table"
}

# is_among WORD LIST: succeeds if the list, which spaces or newlines separate, has the word.
is_among() {
  for listed in $2; do [ "$listed" != "$1" ] || return 0; done
  return 1
}
