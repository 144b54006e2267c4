namespace OrleansMl.Core.Search;

/// <summary>The algorithm that samples the next trial.</summary>
public enum SearchMethod
{
    /// <summary>Tree-structured Parzen estimator (Bergstra et al. 2011).</summary>
    Tpe,

    /// <summary>Uniform random sampling.</summary>
    Random,
}
