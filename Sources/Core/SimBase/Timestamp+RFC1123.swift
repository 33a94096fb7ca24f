extension Timestamp {
  /// Formats the date as in HTTP, `Sat, 21 Nov 2026 03:06:55 GMT`, with the given time zone name.
  ///
  /// Source: RFC 1123, 5.2.14; RFC 9110, 5.6.7.
  public func rfc1123Text(zone: String) -> String {
    let c = calendar
    let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]
    let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
    let day = unixNanoseconds / 86_400_000_000_000
    func twoDigitText(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
    let time = "\(twoDigitText(c.hour)):\(twoDigitText(c.minute)):\(twoDigitText(c.second))"
    return "\(days[Int(day % 7)]), \(twoDigitText(c.day)) \(months[c.month - 1]) \(c.year) \(time) \(zone)"
  }
}
