namespace OrleansMl.Updates.Secure;

/// <summary>Secure aggregation was aborted because too few devices remain or the server made a forbidden request. Nothing was revealed.</summary>
public sealed class SecureFailedException(string message) : Exception(message);
