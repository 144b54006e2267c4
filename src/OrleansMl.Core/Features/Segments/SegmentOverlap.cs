namespace OrleansMl.Core.Features.Segments;

/// <summary>How a view's counts differ from the sums over its segments, because of the keys that a segment shares with earlier ones.</summary>
/// <param name="Keys">The keys that are counted again.</param>
/// <param name="Corrected">What <see cref="FeatureFileMetadata.Corrected"/> lacks.</param>
/// <param name="SameTime">What <see cref="FeatureFileMetadata.SameTime"/> lacks.</param>
/// <param name="HasCorrections">Whether a row may correct one of an earlier segment, or be corrected by it.</param>
public sealed record SegmentOverlap(long Keys, long Corrected, long SameTime, bool HasCorrections);
