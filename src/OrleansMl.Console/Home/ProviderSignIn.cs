using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Home;

/// <summary>The routes for signing in through an identity provider.</summary>
internal static class ProviderSignIn
{
    public static void Map(RouteGroupBuilder pages)
    {
        // A link rather than a form: the content security policy forbids forms that lead to another site.
        pages.MapGet("/sign-in/provider", BeginAsync).IsOpen();
        pages.MapGet("/sign-in/callback", CompleteAsync).IsOpen();
    }

    private static async Task BeginAsync(HttpContext context, IdentityProvider provider)
    {
        var target = SignInEndpoints.Target(context.Request.Query["return"]);
        try
        {
            await provider.BeginAsync(context, target, context.Request.Query.ContainsKey("again"));
        }
        catch (UnavailableException error)
        {
            await SignInEndpoints.RejectAsync(context, target, error);
        }
    }

    private static async Task CompleteAsync(
        HttpContext context,
        IdentityProvider provider,
        ConsoleSessions sessions,
        SessionLog log
    )
    {
        try
        {
            var (identity, asked) = await provider.CompleteAsync(context);
            var user = provider.Issuer!.CallerOf(identity, until: null);
            if (!user.Grant.Anywhere.HasFlag(Permission.Read))
            {
                await log.RecordSignInAsync(context, user.Id, "no role with the read permission");
                context.Response.StatusCode = StatusCodes.Status403Forbidden;
                await Page.WriteAsync<NoRole>(context, new() { [nameof(NoRole.User)] = user.Id });
                return;
            }

            await log.RecordSignInAsync(context, user.Id);
            sessions.Begin(context, identity);
            await ContinueAsync(context, context.Request.PathBase + SignInEndpoints.Target(asked));
        }
        catch (Exception error) when (error is RequestException or UnavailableException)
        {
            await SignInEndpoints.RejectAsync(context, ConsoleEndpoints.Root, error);
        }
    }

    // A redirect would continue the provider's cross-site navigation, on which browsers omit the SameSite=Strict session cookie.
    private static Task ContinueAsync(HttpContext context, string target)
    {
        context.Response.Headers["Refresh"] = $"0; url={target}";
        return Page.WriteAsync<SignedIn>(context, new() { [nameof(SignedIn.Target)] = target });
    }
}
