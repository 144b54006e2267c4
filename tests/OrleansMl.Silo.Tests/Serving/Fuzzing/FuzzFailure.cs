namespace OrleansMl.Silo.Tests.Serving.Fuzzing;

/// <param name="Case">The request; null: it was no single one's fault.</param>
/// <param name="Number">The case number, which reproduces it together with the run's seed.</param>
internal sealed record FuzzFailure(FuzzCase? Case, long Number, string Problem);
