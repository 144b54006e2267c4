using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Models;

/// <summary>Downloads a model from the Hugging Face Hub. The client does this, so that silos need neither internet access nor the token.</summary>
internal sealed partial class HuggingFaceHub : IDisposable
{
    public const string Scheme = "hf://";

    private const int MaxRedirects = 10;
    private const int MaxListingBytes = 16 << 20;

    private readonly HttpClient _http;
    private readonly OrleansMlClientOptions _client;
    private readonly Uri _endpoint;
    private readonly string? _token;
    private readonly string? _onnxFile;
    private readonly string _repository;
    private readonly string _revision;

    public HuggingFaceHub(string source, ModelImportOptions options, OrleansMlClientOptions client)
    {
        if (Address().Match(source) is not { Success: true, Groups: var parts })
            throw new InvalidInputException(
                $"Expected hf://ORG/REPO or hf://ORG/REPO@REVISION, got '{source}'."
            );

        var endpoint = Setting(options.HubEndpoint, "HF_ENDPOINT") ?? "https://huggingface.co";
        _endpoint =
            Uri.TryCreate($"{endpoint.TrimEnd('/')}/", UriKind.Absolute, out var uri)
            && uri.Scheme is "http" or "https"
                ? uri
                : throw new InvalidInputException(
                    $"HF_ENDPOINT: expected an http or https address, got '{endpoint}'."
                );
        (_repository, _revision) = (
            parts["repository"].Value,
            parts["revision"].Success ? parts["revision"].Value : "main"
        );
        (_token, _onnxFile, _client) = (
            Setting(options.HubToken, "HF_TOKEN"),
            options.OnnxFile,
            client
        );
        _http = new HttpClient(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                ConnectTimeout = client.AttemptTimeout,
            }
        )
        {
            Timeout = client.Timeout,
        };

        static string? Setting(string? given, string variable) =>
            (given ?? Environment.GetEnvironmentVariable(variable))?.Trim() is { Length: > 0 } value
                ? value
                : null;
    }

    private string Source => Scheme + _repository;

    public void Dispose() => _http.Dispose();

    /// <summary>Downloads the files of one commit that an import needs.</summary>
    /// <returns>The model's address with that commit.</returns>
    public async Task<string> DownloadAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            var listing = await ListAsync(cancellationToken).ConfigureAwait(false);
            var files = listing
                .Siblings.Where(file => RelativePath().IsMatch(file.Rfilename))
                .ToLookup(file => file.Rfilename, StringComparer.Ordinal);
            var chosen = ModelFolder.Select(Source, [.. files.Select(file => file.Key)], _onnxFile);
            var needed = chosen
                .Configuration.Union(chosen.Graph)
                .Select(name => files[name].First())
                .ToList();
            if (needed.Sum(file => file.Size) is > int.MaxValue and var bytes)
                throw new InvalidInputException(
                    $"{Source}: {chosen.Graph[0]} has {bytes:N0} bytes with its other files, but a model is limited to 2 GiB. Choose a smaller variant with --onnx-file."
                );

            foreach (var file in needed)
                await SaveAsync(
                        listing.Sha,
                        file,
                        Path.Combine(folder, file.Rfilename),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
            return $"{Source}@{listing.Sha}";
        }
        catch (Exception error)
            when (error
                    is HttpRequestException
                        or HttpIOException
                        or JsonException
                        or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            var reason =
                error is OperationCanceledException
                    ? "the server stopped responding"
                    : error.Message.TrimEnd('.');
            throw new IOException(
                $"{Source} could not be downloaded from {_endpoint.Authority}: {reason}. Try again, set HF_ENDPOINT to a mirror, or import a local copy of the folder.",
                error
            );
        }
    }

    [GeneratedRegex(
        @"^hf://(?<repository>\w[\w.-]*/\w[\w.-]*)/?(@(?<revision>\w\S*))?$",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Address();

    // No segment starts with a dot, so a listed file cannot be written outside the folder.
    [GeneratedRegex(
        @"^\w[\w .+-]*(/\w[\w .+-]*)*\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex RelativePath();

    private async Task<Listing> ListAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_client.Timeout, _client.TimeProvider);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            timeout.Token
        );
        using var response = await GetAsync(
                $"api/models/{_repository}/revision/{Uri.EscapeDataString(_revision)}?blobs=true",
                linked.Token
            )
            .ConfigureAwait(false);
        await response
            .Content.LoadIntoBufferAsync(MaxListingBytes, linked.Token)
            .ConfigureAwait(false);
        return
            await response.Content.ReadFromJsonAsync<Listing>(linked.Token).ConfigureAwait(false)
                is { Sha: not null, Siblings: not null } listing
            ? listing
            : throw new JsonException("the response lists no files");
    }

    private async Task SaveAsync(
        string commit,
        ListedFile file,
        string path,
        CancellationToken cancellationToken
    )
    {
        using var idle = new CancellationTokenSource(_client.Timeout, _client.TimeProvider);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            idle.Token
        );
        using var response = await GetAsync(
                $"{_repository}/resolve/{Uri.EscapeDataString(commit)}/{file.Rfilename}",
                linked.Token
            )
            .ConfigureAwait(false);
        var body = await response.Content.ReadAsStreamAsync(linked.Token).ConfigureAwait(false);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var target = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (buffer, length) = (new byte[1 << 16], 0L);
        while (
            await body.ReadAsync(buffer, linked.Token).ConfigureAwait(false) is > 0 and var count
        )
        {
            idle.CancelAfter(_client.Timeout);
            hash.AppendData(buffer, 0, count);
            await RandomAccess
                .WriteAsync(target, buffer.AsMemory(0, count), length, linked.Token)
                .ConfigureAwait(false);
            if ((length += count) > int.MaxValue)
                throw new InvalidInputException(
                    $"{Source}: {file.Rfilename} exceeds a model's limit of 2 GiB."
                );
        }

        if (
            length != (file.Size ?? length)
            || (
                file.Lfs?.Sha256 is { } expected
                && expected != Convert.ToHexStringLower(hash.GetHashAndReset())
            )
        )
            throw new HttpRequestException(
                $"{file.Rfilename} does not match its listed size or SHA-256"
            );
    }

    /// <summary>Follows redirects itself: those within the Hub need the token, and those to a CDN must not get it.</summary>
    private async Task<HttpResponseMessage> GetAsync(
        string path,
        CancellationToken cancellationToken
    )
    {
        var uri = new Uri(_endpoint, path);
        for (var redirects = 0; ; redirects++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, uri);
            if (
                _token is not null
                && (uri.Scheme, uri.Authority) == (_endpoint.Scheme, _endpoint.Authority)
            )
                request.Headers.Authorization = new("Bearer", _token);

            var response = await _http
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken)
                .ConfigureAwait(false);
            if (response.IsSuccessStatusCode)
                return response;

            var (status, location) = (response.StatusCode, response.Headers.Location);
            response.Dispose();
            if (
                status
                is HttpStatusCode.Unauthorized
                    or HttpStatusCode.Forbidden
                    or HttpStatusCode.NotFound
            )
                throw new InvalidInputException(
                    $"{Source}@{_revision} was not found or is not accessible (HTTP {(int)status}). Check the name and revision. For a private or gated model, set HF_TOKEN to a token that can read it."
                );

            uri =
                location is not null
                && redirects < MaxRedirects
                && new Uri(uri, location) is var next
                && (next.Scheme == uri.Scheme || next.Scheme == "https")
                    ? next
                    : throw new HttpRequestException($"the server returned HTTP {(int)status}");
        }
    }

    private sealed record Listing(string Sha, IReadOnlyList<ListedFile> Siblings);

    private sealed record ListedFile(long? Size, LargeFile? Lfs, string Rfilename = "");

    private sealed record LargeFile(string? Sha256);
}
