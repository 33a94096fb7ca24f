import EngineTypes

/// Runs `body`, and converts a `SwarmControlAPIError` that it throws into the `APIError` that an engine returns.
func mappingControlErrorToAPIError<Result>(_ body: () throws(SwarmControlAPIError) -> Result) throws(APIError) -> Result
{
  do { return try body() } catch { throw APIError(error) }
}
