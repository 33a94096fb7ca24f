# Reduces Swift Testing's output to failures, crashes and the closing line, and exits with 1 unless tests ran and passed.
# `status` is the exit status of `swift test`. Events are recognised by their words, as their symbols differ by platform.

BEGIN {
  maxFailures = 25
  maxColumns = 1000
}

# Starts a passage of which at most `count` lines are printed.
function begin(count) {
  end()
  remaining = count
}

function end() {
  if (omitted > 0) print "  [" omitted " more lines in " FILENAME "]"
  remaining = omitted = isOpen = 0
}

function show(line) { print (length(line) > maxColumns ? substr(line, 1, maxColumns) " [...]" : line) }

{ last[NR % 20] = $0 }

/^[^ ]+ +Test run with [0-9]+ tests? / {
  end()
  closing = $0
  next
}

/^[^ ]+ +Test .* recorded an issue/ {
  begin(60)
  isOpen = ++failures <= maxFailures
  if (isOpen) print ""
}

/Fatal error|Precondition failed|Assertion failed|\*\*\* (Signal|Program crashed)|^Thread [0-9]+.* crashed|^error: / {
  # Inside a failure such a line is quoted from a child process.
  if (!isOpen || isCrash) {
    begin(40)
    isOpen = isCrash = 1
    if (!/^error: /) hasCrashed = 1
  }
}

/^[^ ]+ +(Test|Suite) .*(started|skipped|passed after|failed after)/ && !/ recorded an issue/ {
  end()
  isCrash = 0
  if (/^[^ ]+ +Test .* skipped(\.$|: )/) skipped++
  next
}

isOpen {
  if (remaining-- > 0) show($0)
  else omitted++
}

END {
  end()
  if (failures > maxFailures) print "\n" failures - maxFailures " more failures are in " FILENAME "."
  if (closing == "" && status != 0 && !hasCrashed) {
    print "\nThe run ended early. Its last lines:"
    for (line = (NR > 20 ? NR - 19 : 1); line <= NR; line++) show(last[line % 20])
  }
  if (skipped > 0) print skipped " skipped; " FILENAME " names them."
  if (closing != "") print closing
  if (status != 0) {
    print "swift test failed with status " status "; its whole output is in " FILENAME "."
    exit 1
  }
  if (closing == "" || closing ~ /with 0 tests/) {
    print "No test ran. Check the filter."
    exit 1
  }
}
