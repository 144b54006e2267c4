using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Updates.Transfers;
using static System.FormattableString;

namespace OrleansMl.Client.Models;

/// <summary>Downloads a model from the Hugging Face Hub. The client does this, so that silos need neither internet access nor the token.</summary>
internal sealed partial class HuggingFaceHub : IDisposable
{
    public const string Scheme = "hf://";

    private const int MaxListingBytes = 16 << 20;

    private readonly HubConnection _hub;
    private readonly OrleansMlClientOptions _client;
    private readonly string? _onnxFile;
    private readonly string _repository;
    private readonly string _revision;

    public HuggingFaceHub(string source, ModelImportOptions options, GatewayTransport transport)
    {
        if (Address().Match(source) is not { Success: true, Groups: var parts })
            throw new InvalidInputException(
                $"Expected hf://ORG/REPO or hf://ORG/REPO@REVISION, got '{source}'."
            );

        _repository = parts["repository"].Value;
        _revision = parts["revision"].Success ? parts["revision"].Value : "main";
        _onnxFile = options.OnnxFile;
        _client = transport.Options;
        _hub = new HubConnection($"{Source}@{_revision}", options, transport);
    }

    private string Source => Scheme + _repository;

    public void Dispose() => _hub.Dispose();

    /// <summary>Downloads the files of one commit that an import needs.</summary>
    /// <returns>The model's address with that commit.</returns>
    public async Task<string> DownloadAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            var listing = await _hub.RetryAsync(ListAsync, () => 0, cancellationToken)
                .ConfigureAwait(false);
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
                    Invariant(
                        $"{Source}: {chosen.Graph[0]} has {bytes:N0} bytes with its other files, but a model is limited to 2 GiB. Choose a smaller variant with --onnx-file."
                    )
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
        catch (Exception error) when (error is HttpRequestException or JsonException)
        {
            var reason = error.Message.TrimEnd('.');
            throw new IOException(
                $"{Source} could not be downloaded from {_hub.Authority}: {reason}. Try again, set HF_ENDPOINT to a mirror, or import a local copy of the folder.",
                error
            );
        }
    }

    [GeneratedRegex(
        @"^hf://(models/)?(?<repository>\w[\w.-]*/\w[\w.-]*)/?(@(?<revision>\w\S*))?$",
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
        using var response = await _hub.GetAsync(
                $"api/models/{_repository}/revision/{Uri.EscapeDataString(_revision)}?blobs=true",
                offset: 0,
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
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await using var target = File.Create(path);
        var address = $"{_repository}/resolve/{Uri.EscapeDataString(commit)}/{file.Rfilename}";
        var length = await _hub.RetryAsync(
                token => ResumeAsync(address, file, target, token),
                () => target.Length,
                cancellationToken
            )
            .ConfigureAwait(false);

        target.Position = 0;
        var hash = await SHA256.HashDataAsync(target, cancellationToken).ConfigureAwait(false);
        if (
            length != (file.Size ?? length)
            || (file.Lfs?.Sha256 is { } expected && expected != Convert.ToHexStringLower(hash))
        )
            throw new HttpRequestException(
                $"{file.Rfilename} does not match its listed size or SHA-256"
            );
    }

    /// <summary>Appends the rest of a file, and returns its length. The address names a commit, so the content cannot change.</summary>
    private async Task<long> ResumeAsync(
        string address,
        ListedFile file,
        FileStream target,
        CancellationToken cancellationToken
    )
    {
        if (target.Length == file.Size)
            return target.Length;

        using var response = await _hub.GetAsync(address, target.Length, cancellationToken)
            .ConfigureAwait(false);

        // A mirror may ignore the range and send the whole file.
        var start =
            response.StatusCode is HttpStatusCode.PartialContent
                ? response.Content.Headers.ContentRange?.From ?? target.Length
                : 0;
        target.SetLength(Math.Min(start, target.Length));
        target.Position = target.Length;

        await using var body = new IdleTimeoutStream(
            await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false),
            _client.Timeout,
            _client.TimeProvider
        );
        var buffer = new byte[1 << 16];
        while (await ReadAsync().ConfigureAwait(false) is > 0 and var count)
        {
            await target
                .WriteAsync(buffer.AsMemory(0, count), cancellationToken)
                .ConfigureAwait(false);
            if (target.Position > int.MaxValue)
                throw new InvalidInputException(
                    $"{Source}: {file.Rfilename} exceeds a model's limit of 2 GiB."
                );
        }

        return target.Length < file.Size
            ? throw new HttpRequestException(
                Invariant(
                    $"{file.Rfilename} ended after {target.Length:N0} of {file.Size:N0} bytes"
                )
            )
            : target.Length;

        // Errors of the connection are retried, but not those of the disk.
        async ValueTask<int> ReadAsync()
        {
            try
            {
                return await body.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException error)
            {
                throw new HttpRequestException(error.Message, error);
            }
        }
    }

    private sealed record Listing(string Sha, IReadOnlyList<ListedFile> Siblings);

    private sealed record ListedFile(long? Size, LargeFile? Lfs, string Rfilename = "");

    private sealed record LargeFile(string? Sha256);
}
