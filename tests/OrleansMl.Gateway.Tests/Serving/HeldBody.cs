using System.Net;
using System.Net.Http.Headers;

namespace OrleansMl.Gateway.Tests.Serving;

/// <summary>A JSON body that runs a callback before it is sent. With <c>Expect: 100-continue</c>, that is when the server starts reading.</summary>
internal sealed class HeldBody : HttpContent
{
    private readonly byte[] _json;
    private readonly Action _before;

    public HeldBody(byte[] json, Action before)
    {
        (_json, _before) = (json, before);
        Headers.ContentType = new MediaTypeHeaderValue("application/json");
    }

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
    {
        _before();
        await stream.WriteAsync(_json, TestContext.Current.CancellationToken);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _json.Length;
        return true;
    }
}
