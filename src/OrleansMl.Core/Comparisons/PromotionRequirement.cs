namespace OrleansMl.Core.Comparisons;

/// <summary>What a version must be to take an alias.</summary>
public enum PromotionRequirement
{
    /// <summary>Better by more than the noise, on all rows and on every slice.</summary>
    Better = 0,

    /// <summary>Better by more than the noise on all rows, and on no slice worse by more than it.</summary>
    NotWorse = 1,

    /// <summary>Anything that can be served.</summary>
    Any = 2,
}
