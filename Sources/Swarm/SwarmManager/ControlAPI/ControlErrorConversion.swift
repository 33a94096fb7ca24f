import EngineTypes

/// Runs `body`, and converts a `ControlError` that it throws into the `APIError` that an engine returns.
func convertingToAPIError<Result>(_ body: () throws(ControlError) -> Result) throws(APIError) -> Result {
  do { return try body() } catch { throw APIError(error) }
}
