namespace OrleansMl.Core.Features;

/// <summary>Whether a view had data for a key at a point in time.</summary>
public enum FeatureStatus
{
    Known,

    /// <summary>No event had occurred or become available yet.</summary>
    Unseen,

    /// <summary>The available data had expired.</summary>
    Outdated,
}
