namespace OrleansMl.Core.Tracking.Search;

/// <summary>The comparators of the filter language.</summary>
public enum SearchOperator
{
    /// <summary><c>=</c></summary>
    Equal,

    /// <summary><c>!=</c></summary>
    NotEqual,

    /// <summary><c>&lt;</c></summary>
    Less,

    /// <summary><c>&lt;=</c></summary>
    LessOrEqual,

    /// <summary><c>&gt;</c></summary>
    Greater,

    /// <summary><c>&gt;=</c></summary>
    GreaterOrEqual,

    /// <summary><c>LIKE</c>: <c>%</c> matches any text and <c>_</c> one character.</summary>
    Like,

    /// <summary><c>ILIKE</c>: <c>LIKE</c> that ignores case.</summary>
    LikeIgnoringCase,

    /// <summary><c>IN</c></summary>
    In,

    /// <summary><c>NOT IN</c></summary>
    NotIn,

    /// <summary><c>IS NULL</c></summary>
    IsNull,

    /// <summary><c>IS NOT NULL</c></summary>
    IsNotNull,

    /// <summary>Finds a literal substring, ignoring case. Only the console's name filters use it: MLflow's syntax cannot escape a wildcard.</summary>
    Contains,
}
