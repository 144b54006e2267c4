namespace OrleansMl.Federated.Routes;

/// <summary>The response when the previous step is still open.</summary>
/// <param name="RetryAfterSeconds">The delay before polling again; 0 if the server already waited.</param>
internal sealed record StepPending(double RetryAfterSeconds);
