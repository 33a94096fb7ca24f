import SimBase
import SimSockets

/// `nslookup`: asks the resolver for a name's addresses, or for an address's names, and shows its answers.
///
/// busybox asks for both kinds of addresses at once and shows each answer; bind's asks for the second only after the first,
/// and keeps silent where there is none.
///
/// **Differs from Docker:** whichever server is named, the lab's own resolver answers.
///
/// Source: busybox `networking/nslookup.c`; bind9 `bin/dig/nslookup.c`.
struct NSLookup: NetProgram {
  private let flavor: NetTool.Flavor
  private let name: String
  private let server: String?
  private var questions: [NameQuestion]
  private var answers: [NameAnswer?]

  init(_ words: ArraySlice<String>, flavor: NetTool.Flavor) throws(Refusal) {
    var type = ""
    var operands: [String] = []
    for word in words {
      guard word.hasPrefix("-"), word.count > 1 else {
        operands.append(word)
        continue
      }
      let parts = word.drop { $0 == "-" }.split(separator: "=", maxSplits: 1)
      if parts.count == 2, ["type", "query", "querytype", "q", "t"].contains(parts[0]) {
        type = parts[1].uppercased()
      } else if flavor == .busybox, parts.first != "debug" {
        throw Usage.refusal("nslookup", .unknown(String(word.dropFirst())))
      }
    }
    guard let name = operands.first, operands.count < 3 else {
      // bind's would ask for names on its standard input.
      throw flavor == .busybox ? Usage.refusal("nslookup") : Refusal("", code: 0)
    }
    self.flavor = flavor
    self.name = name
    server = operands.count > 1 ? operands[1] : nil
    questions = NameQuestion.records(of: name, type: type).map { NameQuestion(name, $0) }
    answers = Array(repeating: nil, count: questions.count)
  }

  var nextDeadline: Instant? { nil }

  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    switch event {
    case .started: for question in questions { out.post(.resolve(question)) }
    case .resolved(let question, let answer):
      guard let index = questions.firstIndex(of: question) else { return }
      answers[index] = answer
      let all = answers.compactMap { $0 }
      if all.count == questions.count { show(all, place, &out) }
    case .signal(let signal): out.die(of: signal)
    case .due, .input, .inputEnded, .connected, .failed, .accepted, .received, .finished, .reset, .echoed, .answered:
      break
    }
  }

  private func show(_ answers: [NameAnswer], _ place: NetPlace, _ out: inout Outbox<NetOrder>) {
    let server = self.server ?? "\(place.nameserver)"
    if flavor == .debian { return showLikeBind(answers, server, &out) }
    if answers.allSatisfy({ $0 == .silence }) {
      out.print(";; connection timed out; no servers could be reached\n")
      return out.post(.exit(1))
    }
    out.print("Server:\t\t\(server)\nAddress:\t\(server):53\n")
    for (question, answer) in zip(questions, answers) {
      if let fault = answer.rcode {
        out.print("** server can't find \(question.wireName): \(fault)\n")
      } else {
        out.print("Non-authoritative answer:\n" + answer.lines(question, dot: "").map { $0 + "\n" }.joined())
      }
    }
    out.post(.exit(answers.contains { $0.rcode != nil } ? 1 : 0))
  }

  private func showLikeBind(_ answers: [NameAnswer], _ server: String, _ out: inout Outbox<NetOrder>) {
    let first = answers[0]
    if first == .silence {
      for _ in 0..<3 { out.print(";; communications error to \(server)#53: timed out") }
      out.print(";; no servers could be reached\n")
      return out.post(.exit(1))
    }
    let isPointer = questions[0].kind == .pointer
    if first == .failure { out.print(";; Got SERVFAIL reply from \(server)") }
    if !isPointer { out.print("Server:\t\t\(server)\nAddress:\t\(server)#53\n") }
    if let fault = first.rcode {
      out.print("** server can't find \(questions[0].wireName): \(fault)\n")
      return out.post(.exit(1))
    }
    let lines = zip(questions, answers).flatMap { $1.lines($0, dot: ".") }
    if !isPointer { out.print("Non-authoritative answer:") }
    out.write((lines.isEmpty ? ["*** Can't find \(name): No answer"] : lines).map { $0 + "\n" }.joined() + "\n")
    // Only a question for addresses goes without this line.
    if questions[0].kind != .a, questions[0].kind != .aaaa { out.print("Authoritative answers can be found from:\n") }
    out.post(.exit(0))
  }
}
