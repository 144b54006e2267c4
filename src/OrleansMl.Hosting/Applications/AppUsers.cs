using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Hosting.Applications;

/// <summary>Decides what the application's own authentication means for a request to OrleansMl.</summary>
internal sealed class AppUsers(AppSettings settings)
{
    private static readonly HostRequest Anonymous = new(User: null, []);

    public bool HasAuthentication => settings.Configuration.Security.IsConfigured();

    public static bool HasExplicitPolicy(IEnumerable<object> metadata) =>
        metadata.Any(item =>
            item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData
        );

    /// <summary>Returns why a request that would otherwise act as the local administrator is denied, or null.</summary>
    public string? FindDenial(HttpContext context)
    {
        if (HasAuthentication)
            return null;

        if (ProxiedRequests.FindDenial(context.Request) is { } denial)
            return denial;

        // A fallback policy admits every customer.
        return IsSignedIn(context) && !HasExplicitPolicy(context.GetEndpoint()!.Metadata)
            ? "OrleansMl has no authentication, so the application's users are denied. Set MapUser in AddOrleansMl to give them roles."
            : null;
    }

    public HostRequest Identify(HttpContext context)
    {
        if (settings.MapUser is not { } map || !IsSignedIn(context))
            return Anonymous;

        return map(context.User) is { } user
            ? new HostRequest(user.Name, user.Roles)
            : Anonymous with
            {
                IsDenied = true,
            };
    }

    /// <summary>Returns whether a request for a console page should lead to the application's sign-in.</summary>
    public async ValueTask<bool> NeedsSignInAsync(HttpContext context)
    {
        var request = context.Request;
        return settings.MapUser is not null
            && !IsSignedIn(context)
            && HttpMethods.IsGet(request.Method)
            && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal)
            && !request.Path.Value!.EndsWith("/sign-in", StringComparison.Ordinal)
            && !request.Cookies.ContainsKey("oml-console")
            && context.RequestServices.GetService<IAuthenticationSchemeProvider>() is { } schemes
            && await schemes.GetDefaultChallengeSchemeAsync() is not null;
    }

    private static bool IsSignedIn(HttpContext context) =>
        context.User.Identities.Any(identity => identity.IsAuthenticated);
}
