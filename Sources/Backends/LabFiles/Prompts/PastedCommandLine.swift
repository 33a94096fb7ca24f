/// A command that was pasted together with its prompt: `$ ls`, `node1# ls`, `[root@node1 ~]# ls` or `me@host:~$ ls`.
///
/// Unlike `ShellPromptLine`, this accepts no prompt that could begin a command, such as `> file` or `$program`.
package struct PastedCommandLine: Equatable {
  /// The machine that the prompt names, if it names one.
  package let host: String?
  package let command: String

  package init?(_ line: String) {
    guard line.contains("$ ") || line.contains("# ") else { return nil }
    let prompt = /\s*(?:\$|(?:\[[\w.-]+@([\w.-]+) [^\]]*\]|[\w.-]+@([\w.-]+):[^\s$#]*|([\w.-]+))[$#]) +/
    guard let match = line.prefixMatch(of: prompt) else { return nil }
    host = (match.1 ?? match.2 ?? match.3).map(String.init)
    command = String(line[match.range.upperBound...])
  }
}
