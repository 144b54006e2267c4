namespace OrleansMl.Services.Features;

/// <summary>The cluster-wide set of served feature view versions, replaced atomically.</summary>
/// <param name="Number">Increases with each change and is included in responses.</param>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureSnapshot")]
internal sealed record FeatureSnapshot(
    [property: Id(0)] long Number,
    [property: Id(1)] IReadOnlyList<PublishedView> Views
);
