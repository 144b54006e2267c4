using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Drains the request body after an early response. Most clients read the response only after sending everything, so closing the connection
/// would hide the error from them.
/// </summary>
internal static class UnreadBodyDrain
{
    /// <summary>How long a rejected body is drained before the connection is closed.</summary>
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Sends the response, then discards the rest of the body. HTTP/2 can reset the stream instead.</summary>
    public static async Task DrainAsync(HttpContext context, TimeProvider time)
    {
        var limit = context.Features.Get<IHttpMaxRequestBodySizeFeature>();
        if (
            !HttpProtocol.IsHttp11(context.Request.Protocol)
            || context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != true
            // The client is waiting for 100 Continue and will send no body.
            || (context.Request.Headers.Expect.Count > 0 && limit is not { IsReadOnly: true })
        )
            return;
        if (limit is { IsReadOnly: false })
            limit.MaxRequestBodySize = null;
        var body = context.Request.BodyReader;
        using var timeout = new CancellationTokenSource(DrainTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            context.RequestAborted
        );
        try
        {
            await context.Response.CompleteAsync();
            while (true)
            {
                var read = await body.ReadAsync(stop.Token);
                body.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                    return;
            }
        }
        // The response is already sent, so read errors do not matter.
        catch (Exception error)
            when (error is OperationCanceledException or IOException or InvalidOperationException)
        { }
    }
}
