using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Core.Reports.Rendering;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Layout;

/// <summary>
/// Serves the files of <c>Assets</c> from memory, at addresses that change with their content so that browsers can cache them. All
/// stylesheets are served as one, <c>console.css</c>.
/// </summary>
internal sealed class ConsoleAssets
{
    private const string Bundle = "console.css";

    private static readonly Dictionary<string, string> ContentTypes = new()
    {
        [".css"] = "text/css; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".svg"] = "image/svg+xml",
    };

    private readonly Dictionary<string, Asset> _assets = ReadFiles()
        .ToDictionary(
            file => file.Name,
            file => Prepare(ContentTypes[Path.GetExtension(file.Name)], file.Content)
        );

    /// <summary>An asset's URL relative to the page base, with a content hash for cache busting.</summary>
    public string this[string name] => $"assets/{name}?v={_assets[name].Hash}";

    public static void Map(IEndpointRouteBuilder pages) =>
        pages
            .MapGet("/assets/{name}", (string name, ConsoleAssets assets, HttpContext context) =>
                assets.WriteAsync(name, context)
            )
            .IsOpen();

    private Task WriteAsync(string name, HttpContext context)
    {
        var asset = _assets.GetValueOrDefault(name)
            ?? throw new NotFoundException($"The console has no file '{name}'.");
        var response = context.Response;
        response.ContentType = asset.Type;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.Vary = "Accept-Encoding";
        response.Headers.CacheControl =
            context.Request.Query["v"] == asset.Hash
                ? "public, max-age=31536000, immutable"
                : "no-cache";
        var isZipped = context
            .Request.Headers.AcceptEncoding.ToString()
            .Contains("gzip", StringComparison.OrdinalIgnoreCase);
        if (isZipped)
            response.Headers.ContentEncoding = "gzip";
        var body = isZipped ? asset.Zipped : asset.Plain;
        response.ContentLength = body.Length;
        return response.Body.WriteAsync(body, context.RequestAborted).AsTask();
    }

    private static IEnumerable<(string Name, byte[] Content)> ReadFiles()
    {
        var files = typeof(ConsoleAssets)
            .Assembly.GetManifestResourceNames()
            .Order(StringComparer.Ordinal)
            .ToLookup(Path.GetExtension);
        foreach (var name in files[".js"].Concat(files[".svg"]))
            yield return (name, ReadResource(name));

        // The shared rules come first, so that an area's rules override them.
        var sheets = files[".css"].OrderBy(name => name != Bundle);
        yield return (
            Bundle,
            [.. Encoding.UTF8.GetBytes(ReportHtml.Theme), .. sheets.SelectMany(ReadResource)]
        );
        yield return ("report.css", Encoding.UTF8.GetBytes(ReportHtml.StyleSheet));
    }

    private static byte[] ReadResource(string name)
    {
        using var stream = typeof(ConsoleAssets).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException(
                $"The embedded file {name} is missing from the application."
            );
        var plain = new byte[stream.Length];
        stream.ReadExactly(plain);
        return plain;
    }

    private static Asset Prepare(string type, byte[] plain)
    {
        using var zipped = new MemoryStream();
        using (var gzip = new GZipStream(zipped, CompressionLevel.Optimal, leaveOpen: true))
            gzip.Write(plain);
        return new Asset(
            type,
            Convert.ToHexStringLower(SHA256.HashData(plain).AsSpan(0, 8)),
            plain,
            zipped.ToArray()
        );
    }

    private sealed record Asset(string Type, string Hash, byte[] Plain, byte[] Zipped);
}
