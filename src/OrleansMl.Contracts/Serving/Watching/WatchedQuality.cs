namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The quality of a version's predictions, or of the predictions requested through one alias.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchedQuality")]
public sealed record WatchedQuality
{
    /// <summary>The version; null if this entry groups predictions by <see cref="Reference"/> instead.</summary>
    [Id(0)]
    public int? Version { get; init; }

    /// <summary>The alias, version number or <c>latest</c> that the requests specified; empty for requests that specified none. Null if this entry groups predictions by <see cref="Version"/> instead.</summary>
    [Id(1)]
    public string? Reference { get; init; }

    /// <summary>Aliases that point at the version now.</summary>
    [Id(2)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The quality over all retained windows.</summary>
    [Id(3)]
    public required QualityReport Total { get; init; }

    /// <summary>Windows with outcomes, newest first; the first may be open.</summary>
    [Id(4)]
    public required IReadOnlyList<QualityReport> Windows { get; init; }
}
