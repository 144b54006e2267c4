using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Security;

/// <summary>Reads posted forms, with a size limit and antiforgery validation.</summary>
internal static class ConsoleForm
{
    // The default header of ASP.NET Core's antiforgery service.
    private const string TokenHeader = "RequestVerificationToken";
    private const long MaxBytes = 64 << 10;

    public static async Task<IFormCollection> ReadAsync(
        HttpContext context,
        long maxBytes = MaxBytes
    )
    {
        if (!context.Request.HasFormContentType)
            throw RequestException.UnsupportedMediaType(context.Request.ContentType, "a form");
        if (context.Request.ContentLength is not { } length || length > maxBytes)
            throw RequestException.Invalid($"The form is larger than {maxBytes} bytes.");
        await RequireTokenAsync(context);
        return await context.Request.ReadFormAsync(context.RequestAborted);
    }

    /// <summary>Checks a script's upload without reading its body, which may be large. The token must be in a header.</summary>
    public static Task RequireHeaderTokenAsync(HttpContext context) =>
        context.Request.Headers[TokenHeader].ToString().Length > 0
            ? RequireTokenAsync(context)
            : throw RequestException.Invalid(
                $"The upload has no {TokenHeader} header. Send it from the console's import page, or use the HTTP API."
            );

    private static async Task RequireTokenAsync(HttpContext context)
    {
        try
        {
            await context
                .RequestServices.GetRequiredService<IAntiforgery>()
                .ValidateRequestAsync(context);
        }
        catch (AntiforgeryValidationException)
        {
            throw RequestException.Invalid(
                "The form has expired, or your browser blocks the console's cookies. Reload the page and try again. Nothing was changed."
            );
        }
    }
}
