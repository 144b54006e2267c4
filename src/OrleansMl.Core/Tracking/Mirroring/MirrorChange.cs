namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>A training run or search that has changed since it was last copied to tracking.</summary>
/// <param name="Kind">Its kind in the catalog.</param>
/// <param name="Revision">Increases with each further change.</param>
public sealed record MirrorChange(string Kind, string Key, long Revision);
