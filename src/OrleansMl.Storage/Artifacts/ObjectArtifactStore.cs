using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores artifacts as <c>PREFIXab/abcd…</c> objects of a service that exposes only complete objects. A put is staged on disk to
/// determine its hash and size. Thread-safe.
/// </summary>
internal abstract class ObjectArtifactStore(string prefix, LocalArtifactStore staging)
    : IArtifactStore,
        IArtifactExpiry,
        IArtifactStoreHealth,
        IStagedArtifactStore
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(8);

    // The store is reached over a real network, also where a silo's clock is simulated.
    private static readonly TimeProvider Clock = TimeProvider.System;

    private readonly ArtifactLocks _turns = new();
    private readonly RecentFailure _failure = new();

    public string? Problem => _failure.Message;

    /// <summary>The bucket or container, for messages.</summary>
    protected abstract string Place { get; }

    public async Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken)
    {
        using var staged = await staging.StageAsync(content, cancellationToken);
        return await PutStagedAsync(staged, cancellationToken);
    }

    public async Task<ArtifactInfo> PutStagedAsync(
        StagedArtifact staged,
        CancellationToken cancellationToken
    )
    {
        // Serialize uploads of the same artifact, since running them concurrently gains nothing.
        using var turn = await _turns.AcquireAsync(staged.Id, cancellationToken);
        await CallAsync(
            $"store artifact {staged.Id}",
            async () =>
            {
                await UploadAsync(KeyOf(staged.Id), staged, cancellationToken);
                return true;
            },
            cancellationToken
        );
        _failure.Clear();
        return await FindAsync(staged.Id, cancellationToken)
            ?? throw new IOException(
                $"Artifact {staged.Id} was not found in {Place} right after it was uploaded. Check that no other process deletes objects from it."
            );
    }

    public async Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        var found = await CallAsync(
            $"find artifact {id}",
            () => FindObjectAsync(KeyOf(id), cancellationToken),
            cancellationToken
        );
        return found?.ToInfo(id);
    }

    public async Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        var info = await FindAsync(id, cancellationToken) ?? throw NotFound(id);
        var (offset, length) = ArtifactReadStream.Cut(range, info.Bytes);
        var place = $"{Place}, key '{KeyOf(id)}'";
        if (length == 0)
            return new ArtifactReadStream(Stream.Null, id, place, 0, range is null);

        var what = $"read artifact {id}";
        var content = new ResumedStream(
            async (position, token) =>
                await CallAsync(
                    what,
                    () => OpenRangeAsync(KeyOf(id), offset + position, length - position, token),
                    token
                ) ?? throw NotFound(id),
            length,
            IsFailure,
            error => Failed(what, error)
        );
        await content.OpenAsync(cancellationToken);
        return new ArtifactReadStream(content, id, place, length, range is null);
    }

    public async IAsyncEnumerable<ArtifactInfo> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        string? next = null;
        do
        {
            (var page, next) = await CallAsync(
                "list artifacts",
                () => ListPageAsync(prefix, next, cancellationToken),
                cancellationToken
            );
            foreach (var entry in page)
            {
                var name = entry.Key[(entry.Key.LastIndexOf('/') + 1)..];
                if (ArtifactId.TryParse(name, null, out var id) && entry.Key == KeyOf(id))
                    yield return entry.ToInfo(id);
            }
        } while (!string.IsNullOrEmpty(next));
    }

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        DeleteOlderAsync(id, DateTimeOffset.MaxValue, cancellationToken);

    public async Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) =>
        await FindAsync(id, cancellationToken) is { } info
        && info.StoredAt < storedBefore
        && await CallAsync(
            $"delete artifact {id}",
            () => DeleteObjectAsync(KeyOf(id), info.StoredAt, cancellationToken),
            cancellationToken
        );

    protected abstract Task UploadAsync(
        string key,
        StagedArtifact staged,
        CancellationToken cancellationToken
    );

    /// <summary>Returns null if the object does not exist.</summary>
    protected abstract Task<StoredObject?> FindObjectAsync(
        string key,
        CancellationToken cancellationToken
    );

    /// <summary>Returns null if the object does not exist.</summary>
    protected abstract Task<Stream?> OpenRangeAsync(
        string key,
        long offset,
        long length,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a page and the marker of the next one, which is null or empty after the last.</summary>
    protected abstract Task<(IEnumerable<StoredObject> Page, string? Next)> ListPageAsync(
        string keyPrefix,
        string? marker,
        CancellationToken cancellationToken
    );

    /// <summary>Returns false if the service kept the object because it was written again after <paramref name="storedAt"/>.</summary>
    protected abstract Task<bool> DeleteObjectAsync(
        string key,
        DateTimeOffset storedAt,
        CancellationToken cancellationToken
    );

    /// <summary>Returns whether the service's library reports a failed request with this exception.</summary>
    protected abstract bool IsServiceError(Exception error);

    /// <summary>Says what went wrong and what to check.</summary>
    protected abstract string Explain(Exception error);

    private string KeyOf(ArtifactId id) => $"{prefix}{id.Hex[..2]}/{id.Hex}";

    private ArtifactNotFoundException NotFound(ArtifactId id) =>
        new($"Artifact {id} is not in {Place}.");

    // The libraries unwrap some network errors, and report some timeouts as cancellations.
    private bool IsFailure(Exception error, CancellationToken cancellationToken) =>
        error is OperationCanceledException
            ? !cancellationToken.IsCancellationRequested
            : error is HttpRequestException or TimeoutException or IOException
                || IsServiceError(error);

    private async Task<T> CallAsync<T>(
        string what,
        Func<Task<T>> operation,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var running = operation();
            await RequireResponsiveAsync(running, cancellationToken);
            return await running;
        }
        catch (Exception error) when (IsFailure(error, cancellationToken))
        {
            throw Failed(what, error);
        }
    }

    // The libraries retry a silent store for minutes. A large upload takes that long too, so a small request decides.
    private async Task RequireResponsiveAsync(Task running, CancellationToken cancellationToken)
    {
        while (!await EndsInTimeAsync(running))
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var probe = FindObjectAsync($"{prefix}probe", stop.Token);
            probe.Ignore();
            var responds = await EndsInTimeAsync(Task.WhenAny(running, probe));
            await stop.CancelAsync();
            if (responds)
                continue;

            running.Ignore();
            throw new TimeoutException(
                Invariant($"The store did not respond for {2 * ProbeTimeout.TotalSeconds:0} s.")
            );
        }

        static async Task<bool> EndsInTimeAsync(Task task)
        {
            await task.WaitAsync(ProbeTimeout, Clock, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return task.IsCompleted;
        }
    }

    private ArtifactStoreException Failed(string what, Exception error)
    {
        var message = $"Could not {what} in {Place}: {Explain(error)}";
        _failure.Record(message);
        return new(message, error);
    }
}
