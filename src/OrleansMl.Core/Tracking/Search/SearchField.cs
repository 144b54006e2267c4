namespace OrleansMl.Core.Tracking.Search;

/// <summary>The left side of a comparison, or what results are sorted by.</summary>
/// <param name="Kind">What the key refers to.</param>
/// <param name="Key">The key without quotes; for an attribute, its canonical name.</param>
public readonly record struct SearchField(SearchFieldKind Kind, string Key);
