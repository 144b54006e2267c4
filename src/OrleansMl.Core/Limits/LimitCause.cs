namespace OrleansMl.Core.Limits;

/// <summary>The reason a request was not admitted.</summary>
public enum LimitCause
{
    /// <summary>The request was admitted.</summary>
    None,

    /// <summary>This silo holds no share of the limit now.</summary>
    Share,

    /// <summary>This silo's quota reservation is used up, but more may be available.</summary>
    Quota,

    /// <summary>The limit on requests per second.</summary>
    Requests,

    /// <summary>The limit on rows per second.</summary>
    Rows,

    /// <summary>The limit on bytes per second.</summary>
    Bytes,

    /// <summary>The limit on concurrent requests.</summary>
    Concurrent,

    /// <summary>The quota is used up.</summary>
    Exhausted,

    /// <summary>The request has more rows than can ever be admitted at once.</summary>
    TooManyRows,

    /// <summary>The request has more bytes than can ever be admitted at once.</summary>
    TooManyBytes,
}
