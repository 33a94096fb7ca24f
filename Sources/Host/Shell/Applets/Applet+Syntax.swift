import SimBase

/// The options and operands of every applet. They are checked before the applet starts.
extension Applet {
  static let syntaxes: [Applet: ToolSyntax] = allCases.reduce(into: [:]) { $0[$1] = $1.makeSyntax() }

  /// The digits of a count such as that of `head -20`, each of which is read as an option.
  private static let digits: String = "0 1 2 3 4 5 6 7 8 9"

  /// Returns nil for an applet whose arguments do not follow getopt's rules, and which checks them itself.
  private func makeSyntax() -> ToolSyntax? {
    switch self {
    case .bracket, .chmod, .chown, .dd, .diff, .echo, .expr, .find, .jq, .printf, .seq, .sleep, .tar, .test,
      .yes:
      nil
    case .dirname, .printenv, .rev, .sync, .tac: ToolSyntax()
    case .arch, .whoami: ToolSyntax(maxOperands: 0)
    case .envsubst, .usleep: ToolSyntax(maxOperands: 1)
    case .addgroup, .groupadd: ToolSyntax("gid|g# system|S|r f|force o|non-unique q|quiet", maxOperands: 2)
    case .adduser:
      ToolSyntax(
        """
        uid|u# gid|G|ingroup= comment|g|c|gecos= home|h|d= shell|s= system|S|r m H|M|no-create-home group q|quiet
        D|disabled-password|disabled-login
        """, maxOperands: 2)
    case .useradd:
      ToolSyntax(
        """
        uid|u# gid|g= groups|G= comment|c= home|d|home-dir= shell|s= system|r m|create-home M|no-create-home
        U|user-group N|no-user-group l|no-log-init o|non-unique p|password=
        """, maxOperands: 1)
    case .awk: ToolSyntax("F= v= f=", stopsAtFirstOperand: true)
    case .base64: ToolSyntax("d|D|decode w|wrap#", maxOperands: 1)
    case .basename: ToolSyntax(maxOperands: 2, stopsAtFirstOperand: true)
    case .cat: ToolSyntax("n|number A|show-all E|show-ends T|show-tabs v|show-nonprinting e t u")
    case .column: ToolSyntax("t|table s|separator= o|output-separator=")
    case .cp:
      ToolSyntax(
        """
        r|R|recursive a|archive p|preserve P|d|no-dereference L|dereference f|force n|no-clobber u|update v|verbose
        t|target-directory= T|no-target-directory
        """)
    case .cut: ToolSyntax("c|characters= b|bytes= f|fields= d|delimiter= s|only-delimited output-delimiter=")
    case .date: ToolSyntax("u|utc I|iso-8601? rfc-3339= R|rfc-email d|date=", maxOperands: 1)
    case .egrep, .fgrep, .grep:
      ToolSyntax(
        """
        v|invert-match c|count i|y|ignore-case q|quiet|silent E|extended-regexp F|fixed-strings G s|no-messages a|text
        o|only-matching n|line-number l|files-with-matches h H x|line-regexp w|word-regexp r|R|recursive e|regexp=
        m|max-count# A|after-context# B|before-context# C|context# color|colour? line-buffered
        """)
    case .env: ToolSyntax("i|ignore-environment u|unset=", stopsAtFirstOperand: true)
    case .gunzip, .gzip, .zcat:
      ToolSyntax("d|decompress c|stdout k|keep f|force t|test q|quiet n|no-name fast best rsyncable " + Self.digits)
    case .md5sum, .sha256sum: ToolSyntax("c|check s|status quiet strict w|warn t|text")
    case .head: ToolSyntax("n|lines= c|bytes= q|quiet " + Self.digits)
    case .htpasswd: ToolSyntax("b n c B m s C#")
    case .id: ToolSyntax("u|user g|group G|groups n|name r|real", maxOperands: 1)
    // These options change only how a screen looks or scrolls, and so have no effect without one.
    case .less, .more: ToolSyntax("c d E e F f I i K M m N n Q q R r S X w")
    case .ln: ToolSyntax("s|symbolic f|force no-dereference|n v|verbose t|target-directory= T|no-target-directory")
    case .ls:
      ToolSyntax("l g o n a|all A|almost-all R|recursive r|reverse t S d|directory p F h|human-readable s 1 color?")
    case .mkdir: ToolSyntax("p|parents m|mode= v|verbose")
    case .mktemp: ToolSyntax("d|directory p= t u|dry-run", maxOperands: 1)
    case .mv: ToolSyntax("f|force n|no-clobber u|update v|verbose t|target-directory= T|no-target-directory")
    case .nl: ToolSyntax("b|body-numbering=")
    case .nproc: ToolSyntax("all ignore#", maxOperands: 0)
    case .paste: ToolSyntax("s|serial d|delimiters=")
    case .readlink: ToolSyntax("f|e|canonicalize n|no-newline")
    case .realpath: ToolSyntax("e")
    case .rm: ToolSyntax("r|R|recursive f|force v|verbose")
    case .rmdir: ToolSyntax("p|parents")
    case .sed: ToolSyntax("n|quiet|silent E|r|regexp-extended e|expression= f|file= i|in-place? u|unbuffered")
    case .sort:
      ToolSyntax(
        "u|unique s|stable m c k|key= t|field-separator= o|output= n|numeric-sort g h V|version-sort r|reverse f b")
    case .stat: ToolSyntax("c|format= L|dereference")
    case .sudo: ToolSyntax("u|user= E H S i k n s v", stopsAtFirstOperand: true)
    case .sysctl: ToolSyntax("a|A|all n|values w|write q|quiet e|ignore p|load system")
    case .tail: ToolSyntax("n|lines= c|bytes= f|follow F q|quiet " + Self.digits)
    case .tee: ToolSyntax("a|append")
    case .touch: ToolSyntax("c|no-create a m")
    case .tr: ToolSyntax("d|delete s|squeeze-repeats c|C|complement", maxOperands: 2, stopsAtFirstOperand: true)
    case .tty: ToolSyntax("s|silent|quiet", maxOperands: 0)
    case .uname:
      ToolSyntax(
        "a|all s|kernel-name n|nodename r|kernel-release v|kernel-version m|machine p i o|operating-system",
        maxOperands: 0)
    case .uniq: ToolSyntax("c|count d|repeated u|unique i|ignore-case f|skip-fields#", maxOperands: 1)
    case .watch: ToolSyntax("n|interval= t|no-title d|differences c|color", stopsAtFirstOperand: true)
    case .wc: ToolSyntax("l|lines w|words c|bytes m|chars L|max-line-length")
    case .xargs:
      ToolSyntax("n|max-args# L# I= r|no-run-if-empty 0|null t|verbose P|max-procs#", stopsAtFirstOperand: true)
    }
  }

  /// The exit status for a refused command line.
  var usageErrorStatus: Int {
    switch self {
    case .egrep, .fgrep, .grep, .htpasswd, .sort: 2
    case .env: 125
    default: 1
    }
  }
}
