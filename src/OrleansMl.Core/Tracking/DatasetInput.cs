namespace OrleansMl.Core.Tracking;

/// <summary>A dataset that a run used. The name and digest identify it within the run.</summary>
/// <param name="Name">The dataset's name.</param>
/// <param name="Digest">A fingerprint of its content.</param>
/// <param name="SourceType">The kind of source, such as <c>local</c>.</param>
/// <param name="Source">Where the data came from, usually as JSON.</param>
public sealed record DatasetInput(string Name, string Digest, string SourceType, string Source)
{
    /// <summary>The columns, usually as JSON.</summary>
    public string? Schema { get; init; }

    /// <summary>Summary statistics, usually as JSON.</summary>
    public string? Profile { get; init; }

    /// <summary>The tags of this use of the dataset, such as <see cref="TrackingTags.DatasetContext"/>.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];
}
