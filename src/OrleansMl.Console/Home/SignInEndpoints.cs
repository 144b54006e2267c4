using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Home;

/// <summary>Handles API key sign-in and sign-out.</summary>
internal static class SignInEndpoints
{
    private const int MaxKey = 500;

    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapGet("/sign-in", ShowAsync).IsOpen();
        pages.MapPost("/sign-in", SignInAsync).IsOpen();
        pages.MapPost("/sign-out", SignOutAsync).IsOpen();
    }

    /// <summary>Returns the redirect target after sign-in, restricted to console pages.</summary>
    public static string Target(string? asked) =>
        asked is not null
        && asked.StartsWith(ConsoleEndpoints.Root, StringComparison.Ordinal)
        && (
            asked.Length == ConsoleEndpoints.Root.Length
            || asked[ConsoleEndpoints.Root.Length] is '/' or '?'
        )
        && !asked.Contains("//", StringComparison.Ordinal)
        && !asked.Contains('\\', StringComparison.Ordinal)
        && !asked.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? asked
            : ConsoleEndpoints.Root;

    /// <summary>Shows the sign-in page again, with the reason why an attempt failed.</summary>
    public static Task RejectAsync(HttpContext context, string target, Exception error)
    {
        var response = ErrorResult.Of(error);
        context.Response.StatusCode = response.Status;
        return WriteAsync(context, target, response.Body.Error);
    }

    private static Task ShowAsync(HttpContext context, ConsoleSessions sessions)
    {
        var target = Target(context.Request.Query["return"]);
        if (!sessions.IsRequired)
        {
            context.Response.Redirect(target);
            return Task.CompletedTask;
        }
        return WriteAsync(
            context,
            target,
            context.Request.Query["ended"].Count > 0
                ? "Your session has expired. Sign in again to continue."
                : null
        );
    }

    private static async Task SignInAsync(
        HttpContext context,
        Authenticator authenticator,
        ConsoleSessions sessions,
        SessionLog log
    )
    {
        var form = await ConsoleForm.ReadAsync(context);
        var target = Target(form["return"]);
        var key = form["key"].ToString().Trim();
        var digest = new byte[SHA256.HashSizeInBytes];
        ApiKeyText.Hash(key.Length <= MaxKey ? key : "", digest);
        Caller caller;
        try
        {
            if (key.Length is 0 or > MaxKey)
                throw RequestException.Unauthorized(
                    key.Length == 0
                        ? "Enter your API key."
                        : "The value is too long to be an API key."
                );
            caller = authenticator.Find(digest);
            if (!caller.Grant.Anywhere.HasFlag(Permission.Read))
                throw RequestException.Forbidden(
                    $"The key of '{caller.Id}' lacks the read permission that the console requires. Request a key with a different role."
                );
        }
        catch (RequestException error)
        {
            await RejectAsync(context, target, error);
            return;
        }
        await log.RecordSignInAsync(context, caller.Id);
        sessions.Begin(context, digest);
        Page.SeeOther(context, target);
    }

    private static async Task SignOutAsync(HttpContext context, ConsoleSessions sessions)
    {
        await ConsoleForm.ReadAsync(context);
        await sessions.SignOutAsync(context);
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/sign-in?again=1");
    }

    private static Task WriteAsync(HttpContext context, string target, string? message) =>
        Page.WriteAsync<SignIn>(
            context,
            new() { [nameof(SignIn.Return)] = target, [nameof(SignIn.Message)] = message }
        );
}
