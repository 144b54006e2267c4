namespace OrleansMl.Core.Comparisons;

/// <summary>The requirement that a version must meet to receive an alias.</summary>
public enum PromotionRequirement
{
    /// <summary>Significantly better overall and on every slice.</summary>
    Better,

    /// <summary>Anything that can be served.</summary>
    Any,

    /// <summary>Not clearly worse, overall or on any slice.</summary>
    NoRegression,
}
