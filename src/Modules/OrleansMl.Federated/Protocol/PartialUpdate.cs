using System.ComponentModel;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Gateway.Datasets;

namespace OrleansMl.Federated.Protocol;

/// <summary>An update on disk that may come in parts. One request writes at a time, see <see cref="UpdateWriteLock"/>.</summary>
internal sealed class PartialUpdate : IDisposable
{
    private readonly SpoolFolder _folder;
    private UpdateWriteLock? _turn;
    private long _received;
    private bool _isDropped;

    public PartialUpdate(in TaskClaims task, ArtifactId content, long total, SpoolFolder folder)
    {
        Task = task;
        Content = content;
        Total = total;
        _folder = folder;
        Path = folder.NextFile();
    }

    public TaskClaims Task { get; }

    /// <summary>The declared hash.</summary>
    public ArtifactId Content { get; }

    /// <summary>The declared size in bytes.</summary>
    public long Total { get; }

    public string Path { get; }

    [Description("The number of bytes received so far.")]
    public long Received
    {
        get => Volatile.Read(ref _received);
        set => Volatile.Write(ref _received, value);
    }

    /// <summary>Whether the update has been processed and deleted.</summary>
    public bool IsDropped => Volatile.Read(ref _isDropped);

    /// <summary>
    /// Acquires the write lock and aborts any current writer: a device that resends has abandoned its earlier connection, which the server may
    /// not have noticed.
    /// </summary>
    public async Task<UpdateWriteLock> TakeOverAsync(DeviceCall call)
    {
        var turn = new UpdateWriteLock(this, call);
        try
        {
            if (Interlocked.Exchange(ref _turn, turn) is { } before)
                await before.EndAsync().WaitAsync(call.Aborted);
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Volatile.Write(ref _isDropped, true);
        _folder.Dispose();
    }
}
