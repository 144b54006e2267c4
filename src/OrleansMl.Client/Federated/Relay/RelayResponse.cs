using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client.Federated;

/// <summary>The response that your backend returns to a device SDK.</summary>
public sealed class RelayResponse
{
    internal const string BinaryType = "application/octet-stream";

    private readonly Dictionary<string, string> _headers = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Cache-Control"] = "no-store",
    };
    private Func<Stream, CancellationToken, Task> _write;

    internal RelayResponse(
        HttpStatusCode status,
        string type,
        long length,
        Func<Stream, CancellationToken, Task> write
    )
    {
        Status = (int)status;
        _write = write;
        With("Content-Type", type).With("Content-Length", length);
    }

    /// <summary>The HTTP status.</summary>
    public int Status { get; }

    /// <summary>The headers to set, including <c>Content-Type</c> and <c>Content-Length</c>.</summary>
    public IReadOnlyDictionary<string, string> Headers => _headers;

    /// <summary>Writes the body. A large file is fetched in chunks meanwhile; if that fails, the SDK resumes or repeats its download.</summary>
    public Task WriteToAsync(Stream body, CancellationToken cancellationToken = default) =>
        _write(body, cancellationToken);

    internal static RelayResponse Bytes(
        byte[] content,
        HttpStatusCode status = HttpStatusCode.OK,
        string type = BinaryType
    ) => new(status, type, content.Length, async (body, token) =>
        {
            if (content.Length > 0)
                await body.WriteAsync(content, token);
        });

    internal static RelayResponse Json<T>(T value, HttpStatusCode status = HttpStatusCode.OK) =>
        Bytes(
            JsonSerializer.SerializeToUtf8Bytes(value, ContractsJson.Options),
            status,
            "application/json; charset=utf-8"
        );

    internal static RelayResponse Error(
        HttpStatusCode status,
        string code,
        string message,
        string? reason = null,
        TimeSpan? retryAfter = null
    )
    {
        var response = Json(
            new ApiError
            {
                Error = message,
                Code = code,
                Reason = reason,
            },
            status
        );
        return retryAfter is { } wait
            ? response.With("Retry-After", Math.Max(1, Math.Ceiling(wait.TotalSeconds)))
            : response;
    }

    internal RelayResponse With(string header, object value)
    {
        _headers[header] = Convert.ToString(value, CultureInfo.InvariantCulture)!;
        return this;
    }

    /// <summary>Returns the response to a HEAD request.</summary>
    internal RelayResponse WithoutBody()
    {
        _write = static (_, _) => Task.CompletedTask;
        return this;
    }
}
