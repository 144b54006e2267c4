namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>The claims of a verified token that determine a caller's name and permissions.</summary>
/// <param name="Subject">The value of the name claim.</param>
/// <param name="Groups">The values of the role claim that map to a role.</param>
/// <param name="Models">The valid patterns in the models claim.</param>
/// <param name="UserId">Identifies the user across applications and renames; null if the name already does.</param>
internal sealed record TokenIdentity(
    string Subject,
    IReadOnlyList<string> Groups,
    IReadOnlyList<string> Models,
    string? UserId = null
);
