namespace OrleansMl.Core.Comparisons;

/// <summary>The requirement that a version must meet to receive an alias.</summary>
public enum PromotionRequirement
{
    /// <summary>Significantly better overall and on every slice.</summary>
    Better = 0,

    /// <summary>Significantly better overall, and not significantly worse on any slice.</summary>
    NotWorse = 1,

    /// <summary>Anything that can be served.</summary>
    Any = 2,

    /// <summary>Not clearly worse, overall or on any slice.</summary>
    NoRegression = 3,
}
