using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Trust;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Home;

/// <summary>Sign in with a key, sign out.</summary>
internal static class SignInEndpoints
{
    private const int MaxKey = 500;

    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapGet("/sign-in", ShowAsync).IsOpen();
        pages.MapPost("/sign-in", SignInAsync).IsOpen();
        pages.MapPost("/sign-out", SignOutAsync).IsOpen();
    }

    /// <summary>Where to go after signing in: a page of the console, whatever a link says.</summary>
    public static string Target(string? asked) =>
        asked is not null
        && asked.StartsWith(ConsoleEndpoints.Root, StringComparison.Ordinal)
        && (
            asked.Length == ConsoleEndpoints.Root.Length
            || asked[ConsoleEndpoints.Root.Length] is '/' or '?'
        )
        && !asked.Contains("//", StringComparison.Ordinal)
        && !asked.Contains('\\', StringComparison.Ordinal)
        && !asked.Any(char.IsControl)
            ? asked
            : ConsoleEndpoints.Root;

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
        IAuditLog audit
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
            if ((caller.Permissions & Permission.Read) == Permission.None)
                throw RequestException.Forbidden(
                    $"The key of '{caller.Id}' lacks the read permission that the console requires. Request a key with a different role."
                );
        }
        catch (RequestException refusal)
        {
            context.Response.StatusCode = refusal.Status;
            await WriteAsync(context, target, refusal.Message);
            return;
        }
        await audit.RecordAsync(
            new AuditEntry(
                caller.Id,
                "console.sign-in",
                "console",
                Origin: context.Connection.RemoteIpAddress?.ToString() ?? ""
            ),
            context.RequestAborted
        );
        sessions.Begin(context, digest);
        Page.SeeOther(context, target);
    }

    private static async Task SignOutAsync(HttpContext context)
    {
        await ConsoleForm.ReadAsync(context);
        ConsoleSessions.End(context);
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/sign-in");
    }

    private static Task WriteAsync(HttpContext context, string target, string? message) =>
        Page.WriteAsync<SignIn>(
            context,
            new() { [nameof(SignIn.Return)] = target, [nameof(SignIn.Message)] = message }
        );
}
