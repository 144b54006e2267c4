using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Operations;

/// <summary>Handles console errors by redirecting to sign-in if that would help, or else rendering an error page.</summary>
internal sealed class ConsoleErrorPage : IErrorPage
{
    public Task WriteAsync(HttpContext context, ErrorResult errorResult)
    {
        if (errorResult.RetryAfterSeconds is { } seconds)
            context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        var isSession = ConsoleSessions.Of(context) is not null;
        if (errorResult.Status == StatusCodes.Status401Unauthorized && isSession)
            ConsoleSessions.DeleteCookie(context);
        // Without keys, sign-in would redirect back here.
        if (
            errorResult.Status == StatusCodes.Status401Unauthorized
            && HttpMethods.IsGet(context.Request.Method)
            && RequiresSignIn(context)
        )
        {
            var target = Uri.EscapeDataString(context.Request.Path + context.Request.QueryString);
            Page.SeeOther(
                context,
                $"{ConsoleEndpoints.Root}/sign-in?return={target}{(isSession ? "&ended=1" : "")}"
            );
            return Task.CompletedTask;
        }
        return Page.WriteAsync<ErrorView>(
            context,
            new()
            {
                [nameof(ErrorView.Status)] = errorResult.Status,
                [nameof(ErrorView.Message)] = errorResult.Body.Error,
                [nameof(ErrorView.Reason)] = errorResult.Body.Reason,
                [nameof(ErrorView.TraceId)] = errorResult.Body.TraceId,
            }
        );
    }

    private static bool RequiresSignIn(HttpContext context) =>
        context.RequestServices.GetService(typeof(ConsoleSessions))
            is ConsoleSessions { IsRequired: true };
}
