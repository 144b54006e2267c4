using System.Text.Json.Serialization;
using OrleansMl.Contracts.Effects;

namespace OrleansMl.Contracts.Features;

/// <summary>A version of a feature view.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewSnapshot")]
public sealed record FeatureViewSnapshot
{
    /// <summary>The view's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The version number. A change to the view's features creates the next version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The numbers of all existing versions of the feature view, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<int> Versions { get; init; } = [];

    /// <summary>The feature view's definition in YAML or JSON, as it was saved.</summary>
    [Id(3)]
    public required string Document { get; init; }

    /// <summary>The view's description.</summary>
    [Id(4)]
    public string Description { get; init; } = "";

    /// <summary>The view's owner.</summary>
    [Id(5)]
    public string Owner { get; init; } = "";

    /// <summary>
    /// The dataset, topic, feature view or model from which the view gets its values. The string gives the source's kind and name, such as
    /// <c>dataset carriers</c>, <c>topic clicks</c>, <c>view …</c> or <c>model …</c>.
    /// </summary>
    [Id(6)]
    public string Source { get; init; } = "";

    /// <summary>The entity key columns.</summary>
    [Id(7)]
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The view's features.</summary>
    [Id(8)]
    public IReadOnlyList<FeatureDescription> Features { get; init; } = [];

    /// <summary>When the version was saved.</summary>
    [Id(9)]
    public DateTimeOffset SavedAt { get; init; }

    /// <summary>The caller who saved the version.</summary>
    [Id(10)]
    public string SavedBy { get; init; } = "";

    /// <summary>
    /// The version of this view's source, which is a model or another feature view. Saving this view pins
    /// the source's version. The value is null if the source is a table.
    /// </summary>
    [Id(12)]
    public string? Of { get; init; }

    /// <summary>
    /// The precomputed feature values that the view serves. Null if the view is not published yet, or if its features are computed
    /// on demand.
    /// </summary>
    [Id(11)]
    public PublishedFeatures? Published { get; init; }

    /// <summary>In the HTTP response to a saved definition, how it affects the view's dependents; null if none is affected.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }

    /// <summary>Returns the topic from which the view gets its values, or null if its source is of another kind.</summary>
    public string? GetSourceTopic() => Source.Split(' ', 2) is ["topic", var topic] ? topic : null;
}
