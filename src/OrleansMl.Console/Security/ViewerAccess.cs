using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Security;

/// <summary>Applies the access policy to live updates, which do not pass through the access middleware.</summary>
internal static class ViewerAccess
{
    /// <summary>Requires that a viewer may read a resource; with <paramref name="ownerOnly"/>, a share is not enough.</summary>
    /// <exception cref="RequestException">The viewer may not read the resource: 403.</exception>
    public static void RequireRead(
        this AccessPolicy policy,
        Caller viewer,
        ResourceKind kind,
        string name,
        ClientScope models = ClientScope.None,
        bool ownerOnly = false
    )
    {
        var rule = new AccessRule(Permission.Read, AccessTarget.Resource, kind, models, ownerOnly);
        if (policy.Denial(viewer.Grant, rule, name) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }
}
