namespace OrleansMl.Client.Serving;

/// <summary>Options for one inference call.</summary>
public sealed record InferenceCallOptions
{
    /// <summary>The default options.</summary>
    public static InferenceCallOptions Default { get; } = new();

    /// <summary>
    /// The version, given as a version number, an alias or <c>latest</c>. By default, the model's traffic policy chooses the version. A
    /// model without a traffic policy uses the alias <c>champion</c>. If that alias is not set either, the newest version is used.
    /// </summary>
    public string? Reference { get; init; }

    /// <summary>
    /// An optional routing key of at most 200 characters, such as a user ID. When traffic is split between versions, requests with the same
    /// routing key go to the same version.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>
    /// The timeout for the call, including all attempts. By default, the client's timeout applies. Each attempt tells the server how much
    /// of the timeout remains.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Whether a slow request may be hedged (also sent to another endpoint). This option matters only if the client has hedging enabled. By
    /// default, the request may be hedged. Requests with a sequence ID are never hedged, because they change the model's state.
    /// </summary>
    public bool Hedge { get; init; } = true;
}
