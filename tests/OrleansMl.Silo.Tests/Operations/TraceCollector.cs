using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>
/// A collector of traces on loopback. Follows "OTLP Specification" (https://opentelemetry.io/docs/specs/otlp/): <c>trace_service.proto</c> for the call, <c>trace.proto</c> for the fields of a span.
/// </summary>
internal sealed class TraceCollector : IAsyncDisposable
{
    private const int Prefix = 5;
    private readonly WebApplication _app;
    private readonly List<CollectedSpan> _spans = [];

    private TraceCollector(WebApplication app) => _app = app;

    public string Url => _app.Urls.Single();

    public IReadOnlyList<CollectedSpan> Spans
    {
        get
        {
            lock (_spans)
                return [.. _spans];
        }
    }

    public static async Task<TraceCollector> StartAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, listen =>
                listen.Protocols = HttpProtocols.Http2
            )
        );
        var app = builder.Build();
        var collector = new TraceCollector(app);
        app.MapPost(
            "/opentelemetry.proto.collector.trace.v1.TraceService/Export",
            collector.TakeAsync
        );
        await app.StartAsync(cancellationToken);
        return collector;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task TakeAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        var export = body.ToArray().AsMemory(Prefix);
        foreach (var resource in Parts(export, 1))
        foreach (var scope in Parts(resource, 2))
        foreach (var span in Parts(scope, 2))
        {
            lock (_spans)
                _spans.Add(
                    new CollectedSpan(
                        Hex(span, 1),
                        Hex(span, 2),
                        Hex(span, 4),
                        System.Text.Encoding.UTF8.GetString(Parts(span, 5).Single().Span)
                    )
                );
        }
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(new byte[Prefix], context.RequestAborted);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private static string Hex(ReadOnlyMemory<byte> message, int field) =>
        Convert.ToHexStringLower(Parts(message, field).SingleOrDefault().Span);

    // The values of a length-delimited field of a message.
    private static List<ReadOnlyMemory<byte>> Parts(ReadOnlyMemory<byte> message, int field)
    {
        var found = new List<ReadOnlyMemory<byte>>();
        using var input = new CodedInputStream(message.ToArray());
        while (input.ReadTag() is var tag and not 0)
        {
            if (tag == (uint)(field << 3 | 2))
                found.Add(input.ReadBytes().Memory);
            else
                input.SkipLastField();
        }
        return found;
    }
}
