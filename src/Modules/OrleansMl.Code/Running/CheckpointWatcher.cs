using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Running;

/// <summary>
/// Takes snapshots of the checkpoint folder while the code runs. A snapshot counts only if no file was open for writing and nothing
/// changed while it was read. It also waits for a pause in the writing, so that the files of one checkpoint stay together.
/// </summary>
internal sealed class CheckpointWatcher
{
    // Code that saves many times a second never pauses for long, so the required pause shrinks while changes remain unsaved.
    private static readonly (TimeSpan Unsaved, TimeSpan Pause)[] Pauses =
    [
        (TimeSpan.FromSeconds(5), TimeSpan.Zero),
        (TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(20)),
        (TimeSpan.Zero, TimeSpan.FromMilliseconds(200)),
    ];
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(60);

    private readonly CodeNode _node;
    private readonly TimeProvider _time;
    private List<AttemptFile> _saved;
    private List<string> _open = [];
    private bool _areClosed = true;
    private long? _unsavedSince;
    private bool _hasWarned;

    /// <summary>Starts from the restored checkpoint.</summary>
    public CheckpointWatcher(CodeNode node, TimeProvider time)
    {
        _node = node;
        _time = time;
        _saved = List();
    }

    /// <summary>Whether the folder differs from the last snapshot.</summary>
    public bool HasChanges => IsNew(List());

    private string Folder => _node.Session.Folders.Checkpoint;

    /// <summary>Passes a snapshot to <paramref name="publish"/> if the folder has changed and is at rest.</summary>
    public async Task SaveIfSettledAsync(
        Func<IReadOnlyList<WorkFile>, Task> publish,
        CancellationToken cancellationToken
    )
    {
        var entries = List();
        if (!IsNew(entries))
        {
            _open = [];
            _areClosed = true;
            _unsavedSince = null;
            return;
        }

        _unsavedSince ??= _time.GetTimestamp();
        var unsaved = _time.GetElapsedTime(_unsavedSince.Value);
        await Task.Delay(
            Pauses.First(step => unsaved >= step.Unsaved).Pause,
            _time,
            cancellationToken
        );

        // If the workers end during the scan, their files are closed whether or not they are complete.
        var open = _node.FindOpenCheckpointFiles().FindAll(path => !IsTemporary(path));
        if (_node.IsEnding)
            return;

        // A file that was open at the previous look may have been closed by a crash that has not been noticed yet.
        _areClosed = _open.Count == 0 && open.Count == 0;
        _open = open;
        if (
            _areClosed
            && await TryStoreAsync(entries, cancellationToken) is { } files
            && !_node.IsEnding
        )
        {
            await publish(files);
            _saved = entries;
            _unsavedSince = null;
        }
        else if (!_hasWarned && unsaved > WarningDelay)
        {
            _hasWarned = true;
            var reason =
                open.Count > 0
                    ? $"{Path.GetFileName(open[0])} is still open for writing"
                    : "its files keep changing";
            _node.Session.Log.Note(
                $"The checkpoint folder has not been saved for a minute, because {reason}. Keep log files out of this folder, and write checkpoints less often."
            );
        }
    }

    /// <summary>Returns a last snapshot after the workers have ended; null if there is no change, or a file may be incomplete.</summary>
    public async Task<IReadOnlyList<WorkFile>?> TakeFinalAsync(bool succeeded)
    {
        var entries = List();
        if (!IsNew(entries))
            return null;

        // An exception in the middle of a save closes the truncated file.
        var endedOnPurpose = _node.HasExitedCleanly && !_node.Session.Log.EndsWithTraceback();
        if (succeeded || (endedOnPurpose && _areClosed))
            return await TryStoreAsync(entries, CancellationToken.None);

        _node.Session.Log.Note(
            "The latest changes in the checkpoint folder were not saved, because the code may have ended while writing them."
        );
        return null;
    }

    // An empty folder is usually a script that deletes its old checkpoint before it writes the next.
    private bool IsNew(List<AttemptFile> entries) =>
        entries.Count > 0 && !entries.SequenceEqual(_saved);

    private async Task<IReadOnlyList<WorkFile>?> TryStoreAsync(
        List<AttemptFile> entries,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return IsUnchanged()
                ? await _node.Files.StoreAsync(
                    Folder,
                    entries,
                    CodeFiles.Checkpoint,
                    IsUnchanged,
                    cancellationToken
                )
                : null;
        }
        catch (IOException) when (!IsUnchanged())
        {
            return null;
        }

        bool IsUnchanged() => List().SequenceEqual(entries);
    }

    private List<AttemptFile> List()
    {
        try
        {
            return _node.Files.List(Folder).FindAll(entry => !IsTemporary(entry.Path));
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    // The usual names of a file that is written first and renamed when it is complete.
    private static bool IsTemporary(string path) => Path.GetExtension(path) is ".tmp" or ".part";
}
