namespace OrleansMl.Core.Code.Search;

/// <summary>Which values of a metric are better.</summary>
public enum SearchDirection
{
    /// <summary>Lower values.</summary>
    Minimize,

    /// <summary>Higher values.</summary>
    Maximize,
}
