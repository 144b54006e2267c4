namespace OrleansMl.Learners.Ranges;

/// <summary>Asks a partition's owner for a key.</summary>
/// <param name="After">The position of an event that must have been learned first; -1 for none.</param>
/// <param name="WithState">Whether a model's key is returned with its recent events.</param>
[GenerateSerializer, Immutable]
[Alias("oml.KeyQuery")]
internal sealed record KeyQuery(string Key, long After, bool WithState)
{
    /// <summary>One of <see cref="KeyView.OtherVersions"/>, to get the correction for it.</summary>
    [Id(0)]
    public int? Version { get; init; }

    /// <summary>Why the caller's rows need that version.</summary>
    [Id(1)]
    public string? Reason { get; init; }
}
