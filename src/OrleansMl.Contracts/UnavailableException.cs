namespace OrleansMl.Contracts;

/// <summary>
/// The resource exists but is temporarily unavailable. For example, the resource is still loading, its silo is leaving the cluster, or its
/// storage is offline.
/// </summary>
[GenerateSerializer]
[Alias("oml.UnavailableException")]
public sealed class UnavailableException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public UnavailableException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public UnavailableException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public UnavailableException(string message, Exception innerException)
        : base(message, innerException) { }

    /// <summary>The estimated delay after which a retry may succeed. If null, the gateway suggests a default delay to the caller.</summary>
    [Id(0)]
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the call was rejected before it started, because it would have exceeded its timeout.</summary>
    [Id(1)]
    public bool IsTimeout { get; init; }

    /// <summary>Whether the cause is a failed silo, network link or database, rather than the resource itself.</summary>
    [Id(2)]
    public bool IsOutage { get; init; }
}
