namespace OrleansMl.Client.Serving;

/// <summary>Options for one inference call.</summary>
public sealed record InferenceCallOptions
{
    /// <summary>The default options.</summary>
    public static InferenceCallOptions Default { get; } = new();

    /// <summary>
    /// A version number, an alias or <c>latest</c>. Default: none; the model's traffic policy decides, falling back to the alias
    /// <c>champion</c>, then the newest version.
    /// </summary>
    public string? Reference { get; init; }

    /// <summary>
    /// A routing key that keeps a caller on one version of a traffic split, such as a user ID; at most 200 characters. Default: none.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>The timeout for the call, including all attempts. Default: the client's. The remaining time is sent with each attempt.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Whether a slow request may be hedged, if the client has hedging enabled. Default: true; requests of a sequence are never hedged.
    /// </summary>
    public bool Hedge { get; init; } = true;
}
