namespace OrleansMl.Gateway.Security;

/// <summary>A feature of the requests that an application passes to OrleansMl.</summary>
/// <param name="User">The name that the application gave its signed-in user; null if it gave none.</param>
/// <param name="Roles">The user's roles.</param>
public sealed record HostRequest(string? User, IReadOnlyList<string> Roles)
{
    /// <summary>Whether the application has a signed-in user to whom it gave no access.</summary>
    public bool IsDenied { get; init; }
}
