using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// The rest of a body whose request is answered already. Most programs read no answer before all is sent: were the connection closed
/// under them, they would see a broken connection and no reason for it.
/// </summary>
internal static class UnreadBodyDrain
{
    /// <summary>For how long a refused body is read and thrown away; after that the connection ends.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Sends the answer, then reads what still comes. HTTP/2 has a way to say that no more is wanted.</summary>
    public static async Task PassOverAsync(HttpContext context, TimeProvider time)
    {
        var limit = context.Features.Get<IHttpMaxRequestBodySizeFeature>();
        if (
            !HttpProtocol.IsHttp11(context.Request.Protocol)
            || context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != true
            // It waits to be asked for its body, and isn't.
            || (context.Request.Headers.Expect.Count > 0 && limit is not { IsReadOnly: true })
        )
            return;
        if (limit is { IsReadOnly: false })
            limit.MaxRequestBodySize = null;
        var body = context.Request.BodyReader;
        using var patience = new CancellationTokenSource(Patience, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            patience.Token,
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
        // It was answered: how its body ends is nobody's matter.
        catch (Exception error)
            when (error is OperationCanceledException or IOException or InvalidOperationException)
        { }
    }
}
