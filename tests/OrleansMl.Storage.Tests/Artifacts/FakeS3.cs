using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Tests.Artifacts;

/// <summary>
/// What s3rver never does: an S3 that is slow, throttles, hides what is absent, and names objects by other hashes than MD5.
/// Follows "GetObject" (https://docs.aws.amazon.com/AmazonS3/latest/API/API_GetObject.html: ranges, 403 for an absent key
/// without s3:ListBucket, ETags that aren't MD5) and "Amazon S3 error best practices"
/// (https://docs.aws.amazon.com/AmazonS3/latest/userguide/ErrorBestPractices.html: SlowDown).
/// </summary>
internal sealed class FakeS3 : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly ConcurrentDictionary<string, byte[]> _objects = new();
    private readonly CancellationTokenSource _closing = new();

    private FakeS3(WebApplication app) => _app = app;

    public Uri Address => new(_app.Urls.Single());

    /// <summary>Whether the bucket has Object Lock, so that "PutObject" and "UploadPart" need a checksum.</summary>
    public bool HasObjectLock { get; set; }

    /// <summary>Every request, as method and range.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The access key that signed the last request.</summary>
    public string AccessKey { get; private set; } = "";

    /// <summary>Requests that are not answered at all.</summary>
    public int Silent { get; set; }

    /// <summary>Requests that are answered with 503 SlowDown.</summary>
    public int SlowDowns { get; set; }

    /// <summary>The number of responses that stall mid-body with the connection open.</summary>
    public int Stalls { get; set; }

    /// <summary>Whether the caller has s3:ListBucket.</summary>
    public bool MayList { get; set; } = true;

    public static async Task<FakeS3> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        var fake = new FakeS3(app);
        app.Run(fake.AnswerAsync);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return fake;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _app.DisposeAsync();
        _closing.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        var range = request.GetTypedHeaders().Range?.Ranges.Single();
        Requests.Enqueue($"{request.Method} {range?.From}-{range?.To}");
        // AWS4-HMAC-SHA256 Credential=KEY/DATE/…
        AccessKey = request.Headers.Authorization.ToString().Split('=', '/')[1];
        if (Silent > 0)
        {
            Silent--;
            await HangAsync(context);
        }
        else if (SlowDowns > 0)
        {
            SlowDowns--;
            await RejectAsync(context, 503, "SlowDown", "Please reduce your request rate.");
        }
        else if (IsRejectedByDirectoryBucket(request))
        {
            await RejectAsync(
                context,
                400,
                "InvalidRequest",
                "Not supported by directory buckets."
            );
        }
        else if (request.Query.ContainsKey("list-type"))
        {
            await response.WriteAsync(
                "<ListBucketResult></ListBucketResult>",
                context.RequestAborted
            );
        }
        else if (request.Method == "PUT")
        {
            await PutAsync(context);
        }
        else if (request.Method == "POST")
        {
            var result = request.Query.ContainsKey("uploads") ? "Initiate" : "Complete";
            await response.WriteAsync(
                $"<{result}MultipartUploadResult><UploadId>1</UploadId></{result}MultipartUploadResult>",
                context.RequestAborted
            );
        }
        else if (!_objects.TryGetValue(request.Path, out var content))
        {
            await (
                MayList
                    ? RejectAsync(context, 404, "NoSuchKey", "The specified key does not exist.")
                    : RejectAsync(context, 403, "AccessDenied", "Access Denied")
            );
        }
        else
        {
            response.Headers.ETag = ETag;
            response.Headers.LastModified = "Thu, 01 Jan 2026 00:00:00 GMT";
            await SendAsync(context, content, (int)(range?.From ?? 0), (int?)range?.To);
        }
    }

    /// <summary>Follows "Differences for directory buckets" (https://docs.aws.amazon.com/AmazonS3/latest/userguide/s3-express-differences.html).</summary>
    private static bool IsRejectedByDirectoryBucket(HttpRequest request) =>
        request.Path.Value!.Contains("--x-s3", StringComparison.Ordinal)
        && (
            request.Headers.ContentMD5.Count > 0
            || request.Query["prefix"].ToString() is [.., not '/']
        );

    /// <summary>The parts of an upload are expected in order.</summary>
    private async Task PutAsync(HttpContext context)
    {
        var request = context.Request;
        var body = new MemoryStream();
        await request.Body.CopyToAsync(body, context.RequestAborted);
        var content = body.ToArray();

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        hash.AppendData(content);
        if (
            HasObjectLock
            && request.Headers.ContentMD5 != Convert.ToBase64String(hash.GetHashAndReset())
        )
        {
            await RejectAsync(context, 400, "InvalidRequest", "Content-MD5 is missing or wrong.");
            return;
        }

        var isLaterPart = int.TryParse(request.Query["partNumber"], out var part) && part > 1;
        _objects[request.Path] = isLaterPart ? [.. _objects[request.Path], .. content] : content;
        context.Response.Headers.ETag = ETag;
    }

    /// <summary>A non-MD5 ETag, as for a KMS-encrypted object whose encryption is not reported.</summary>
    private static string ETag => $"\"{Guid.NewGuid():N}\"";

    private async Task SendAsync(HttpContext context, byte[] content, int first, int? last)
    {
        var response = context.Response;
        var part = content.AsMemory(first..((last ?? content.Length - 1) + 1));
        response.ContentLength = part.Length;
        if (HttpMethods.IsHead(context.Request.Method))
            return;
        if (last is not null)
        {
            response.StatusCode = 206;
            response.Headers.ContentRange = $"bytes {first}-{last}/{content.Length}";
        }
        if (Stalls > 0)
        {
            Stalls--;
            await response.Body.WriteAsync(part[..(part.Length / 2)], context.RequestAborted);
            await response.Body.FlushAsync(context.RequestAborted);
            await HangAsync(context);
            return;
        }
        await response.Body.WriteAsync(part, context.RequestAborted);
    }

    private async Task HangAsync(HttpContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            _closing.Token,
            context.RequestAborted
        );
        var ended = new TaskCompletionSource();
        await using var _ = end.Token.Register(ended.SetResult);
        await ended.Task;
        context.Abort();
    }

    /// <summary>Sends an error. HEAD responses have no body, and so no error code.</summary>
    private static async Task RejectAsync(
        HttpContext context,
        int status,
        string code,
        string message
    )
    {
        context.Response.StatusCode = status;
        if (HttpMethods.IsHead(context.Request.Method))
            return;
        context.Response.ContentType = "application/xml";
        await context.Response.WriteAsync(
            $"<?xml version=\"1.0\" encoding=\"UTF-8\"?><Error><Code>{code}</Code><Message>{message}</Message><RequestId>1</RequestId></Error>",
            context.RequestAborted
        );
    }
}
