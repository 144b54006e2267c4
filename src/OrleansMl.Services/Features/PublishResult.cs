namespace OrleansMl.Services.Features;

/// <summary>The result of publishing feature views.</summary>
/// <param name="Snapshot">The number of the snapshot now served.</param>
/// <param name="Published">Views with newer data.</param>
/// <param name="Notes">Human-readable notes, one sentence each.</param>
public sealed record PublishResult(
    long Snapshot,
    IReadOnlyList<string> Published,
    IReadOnlyList<string> Notes
);
