namespace OrleansMl.Silo.Tests.Operations;

/// <summary>An exported span. IDs are hexadecimal; a root span's parent is empty.</summary>
internal sealed record CollectedSpan(string Trace, string Id, string Parent, string Name);
