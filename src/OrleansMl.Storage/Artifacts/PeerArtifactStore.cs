using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>A local store that fetches missing artifacts from other silos over HTTP and keeps them. Put, list and delete affect local files only. Thread-safe.</summary>
internal sealed partial class PeerArtifactStore(
    LocalArtifactStore local,
    IArtifactPeers peers,
    HttpClient http,
    PeerArtifactOptions options,
    TimeProvider time,
    ILogger<PeerArtifactStore> logger
) : IArtifactStore, ILocalArtifacts, IArtifactExpiry, IDisposable
{
    /// <summary>The route relative to a silo's base address, followed by the artifact ID.</summary>
    public const string Route = "internal/artifacts/";

    private readonly ConcurrentDictionary<ArtifactId, Lazy<Task>> _fetches = new();
    private readonly CancellationTokenSource _closing = new();
    private int _disposed;

    public Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken) =>
        local.PutAsync(content, cancellationToken);

    public async Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        if (await local.FindAsync(id, cancellationToken) is { } here)
            return here;
        return await QueryPeersAsync(
            id,
            HttpMethod.Head,
            null,
            (_, response, _) =>
                Task.FromResult<ArtifactInfo?>(
                    new ArtifactInfo(
                        id,
                        response.Content.Headers.ContentLength ?? 0,
                        response.Content.Headers.LastModified ?? time.GetUtcNow()
                    )
                ),
            cancellationToken
        );
    }

    public async Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        if (await local.FindAsync(id, cancellationToken) is not null || range is null)
        {
            var lease = await AcquireAsync(id, cancellationToken);
            try
            {
                return local.OpenRead(id, range, lease);
            }
            catch
            {
                lease.Dispose();
                throw;
            }
        }
        var info = await FindAsync(id, cancellationToken) ?? throw NotFound(id);
        var (offset, length) = ArtifactReadStream.Cut(range, info.Bytes);
        if (length == 0)
            return new ArtifactReadStream(Stream.Null, id, "another silo", 0, whole: false);
        // Buffer the entire range, so that the read can fail over to the next silo.
        return await QueryPeersAsync(
            id,
            HttpMethod.Get,
            new RangeHeaderValue(offset, offset + length - 1),
            async (peer, response, token) =>
            {
                var copy = new MemoryStream(checked((int)length));
                await CopyAsync(response, copy, token);
                if (copy.Length != length)
                    throw new HttpRequestException(
                        Invariant($"requested {length} bytes, got {copy.Length}")
                    );
                copy.Position = 0;
                return (Stream)new ArtifactReadStream(copy, id, $"{peer}", length, whole: false);
            },
            cancellationToken
        ) ?? throw NotFound(id);
    }

    public IAsyncEnumerable<ArtifactInfo> ListAsync(CancellationToken cancellationToken) =>
        local.ListAsync(cancellationToken);

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        local.DeleteAsync(id, cancellationToken);

    public Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) => local.DeleteOlderAsync(id, storedBefore, cancellationToken);

    public async Task<IArtifactLease> AcquireAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        if (await local.FindAsync(id, cancellationToken) is null)
            await FetchOnceAsync(id, cancellationToken);
        try
        {
            return await local.AcquireAsync(id, cancellationToken);
        }
        catch (ArtifactCorruptException damaged)
        {
            LogDamaged(damaged.Message);
            try
            {
                await FetchOnceAsync(id, cancellationToken);
            }
            catch (ArtifactNotFoundException)
            {
                throw new ArtifactCorruptException(
                    $"{damaged.Message} No other silo has a copy of the artifact.",
                    damaged
                );
            }
            return await local.AcquireAsync(id, cancellationToken);
        }
    }

    /// <summary>Idempotent, because the container disposes a service once per registration.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        _closing.Cancel();
        _closing.Dispose();
        http.Dispose();
    }

    private Task FetchOnceAsync(ArtifactId id, CancellationToken cancellationToken) =>
        _fetches
            .GetOrAdd(id, static (id, self) => new Lazy<Task>(() => self.FetchAsync(id)), this)
            .Value.WaitAsync(cancellationToken);

    /// <summary>Performs the shared fetch, replacing any local copy. No single waiter can cancel it.</summary>
    private async Task FetchAsync(ArtifactId id)
    {
        try
        {
            var fetched = await QueryPeersAsync(
                id,
                HttpMethod.Get,
                null,
                async (peer, response, token) =>
                {
                    await using var content = await response.Content.ReadAsStreamAsync(token);
                    await using var guarded = RemoteStreams.Guard(
                        content,
                        TimeSpan.FromSeconds(options.IdleTimeoutSeconds),
                        time
                    );
                    using var staged = await local.StageAsync(guarded, token);
                    if (staged.Id != id)
                        throw new ArtifactCorruptException(
                            Invariant(
                                $"the downloaded copy does not match the artifact's ID: its {staged.Bytes} bytes have the SHA-256 {staged.Id}"
                            )
                        );
                    LogFetched(id, staged.Bytes, peer);
                    return staged.Commit();
                },
                _closing.Token
            );
            if (fetched is null)
                throw NotFound(id);
        }
        finally
        {
            _fetches.TryRemove(id, out _);
        }
    }

    /// <summary>Queries silos in turn until one has the artifact. Returns null if all report that they lack it.</summary>
    /// <exception cref="UnavailableException">The artifact was not found and some silos did not respond.</exception>
    private async Task<T?> QueryPeersAsync<T>(
        ArtifactId id,
        HttpMethod method,
        RangeHeaderValue? range,
        Func<Uri, HttpResponseMessage, CancellationToken, Task<T>> take,
        CancellationToken cancellationToken
    )
        where T : class?
    {
        var failures = new List<string>();
        foreach (var peer in await peers.GetAsync(cancellationToken))
        {
            try
            {
                using var request = new HttpRequestMessage(method, new Uri(peer, Route + id.Hex));
                request.Headers.Authorization = new AuthenticationHeaderValue(
                    "Bearer",
                    options.Secret
                );
                request.Headers.Range = range;
                using var response = await SendAsync(request, cancellationToken);
                if (response.StatusCode == HttpStatusCode.NotFound)
                    continue;
                response.EnsureSuccessStatusCode();
                return await take(peer, response, cancellationToken);
            }
            catch (Exception e)
                when (e is HttpRequestException or ArtifactCorruptException or TimeoutException)
            {
                LogFailed(id, peer, e.Message);
                failures.Add($"{peer}: {e.Message}");
            }
        }
        return failures.Count == 0
            ? null
            : throw new UnavailableException(
                $"Artifact {id} is not on this silo, and could not be fetched from other silos: {string.Join("; ", failures)} Try again when those silos are available."
            );
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        var limit = TimeSpan.FromSeconds(options.AnswerTimeoutSeconds);
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        try
        {
            return await http.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                either.Token
            );
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                Invariant($"no response within {limit.TotalSeconds:0} s"),
                e
            );
        }
    }

    private async Task CopyAsync(
        HttpResponseMessage response,
        Stream target,
        CancellationToken token
    )
    {
        await using var content = await response.Content.ReadAsStreamAsync(token);
        await using var guarded = RemoteStreams.Guard(
            content,
            TimeSpan.FromSeconds(options.IdleTimeoutSeconds),
            time
        );
        await guarded.CopyToAsync(target, token);
    }

    private ArtifactNotFoundException NotFound(ArtifactId id) =>
        new($"Artifact {id} is neither in the local store '{local.Root}' nor on another silo.")
        {
            MayBeOnAbsentSilo = true,
        };

    [LoggerMessage(
        EventId = 4121,
        Level = LogLevel.Information,
        Message = "Fetched artifact {Id} ({Bytes} bytes) from {Peer}"
    )]
    private partial void LogFetched(ArtifactId id, long bytes, Uri peer);

    [LoggerMessage(
        EventId = 4123,
        Level = LogLevel.Warning,
        Message = "An artifact on this silo is corrupt and will be fetched again: {Reason}"
    )]
    private partial void LogDamaged(string reason);

    [LoggerMessage(
        EventId = 4122,
        Level = LogLevel.Warning,
        Message = "Artifact {Id} could not be fetched from {Peer}: {Reason}"
    )]
    private partial void LogFailed(ArtifactId id, Uri peer, string reason);
}
