using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;

namespace OrleansMl.Services.Code;

/// <summary>
/// Takes consistent snapshots of the checkpoint folder while the code runs. A snapshot counts only if no file was open for writing
/// and nothing changed between the previous look at the folder and the end of the copy.
/// </summary>
internal sealed class CheckpointWatcher
{
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(60);

    private readonly CodeNode _node;
    private readonly TimeProvider _time;
    private List<FolderEntry> _saved;
    private List<FolderEntry> _seen;
    private List<string> _open = [];
    private long? _unsavedSince;
    private bool _hasWarned;

    /// <summary>Starts from the restored checkpoint.</summary>
    public CheckpointWatcher(CodeNode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        _saved = _seen = List();
    }

    /// <summary>Whether the folder differs from the last snapshot.</summary>
    public bool HasChanges => !List().SequenceEqual(_saved);

    private string Folder => _node.Session.Folders.Checkpoint;

    /// <summary>Passes a snapshot to <paramref name="publish"/> if the folder has changed and is at rest.</summary>
    public async Task SaveIfSettledAsync(
        Func<IReadOnlyList<WorkFile>, Task> publish,
        CancellationToken cancellationToken
    )
    {
        var (before, now) = (_seen, List());
        _seen = now;

        // An empty folder is usually a script that deletes its old checkpoint before it writes the next.
        if (now.Count == 0 || now.SequenceEqual(_saved))
        {
            (_open, _unsavedSince) = ([], null);
            return;
        }

        _open = [.. _node.FindOpenCheckpointFiles().Where(path => !IsTemporary(path))];
        if (
            _open.Count == 0
            && now.SequenceEqual(before)
            && await TryStoreAsync(now, cancellationToken) is { } files
        )
        {
            await publish(files);
            (_saved, _unsavedSince) = (now, null);
            return;
        }

        _unsavedSince ??= _time.GetTimestamp();
        if (!_hasWarned && _time.GetElapsedTime(_unsavedSince.Value) > WarningDelay)
        {
            _hasWarned = true;
            var reason =
                _open.Count > 0
                    ? $"{Path.GetFileName(_open[0])} is still open for writing"
                    : "its files keep changing";
            _node.Session.Log.Note(
                $"The checkpoint folder has not been saved for a minute, because {reason}. Keep logs elsewhere, and pause between checkpoints."
            );
        }
    }

    /// <summary>Returns a last snapshot after the workers have ended; null if there is no change, or a file may be incomplete.</summary>
    public async Task<IReadOnlyList<WorkFile>?> TakeFinalAsync(bool succeeded)
    {
        var now = List();
        if (now.Count == 0 || now.SequenceEqual(_saved))
            return null;
        if (succeeded || (_node.HasExitedCleanly && _open.Count == 0))
            return await TryStoreAsync(now, CancellationToken.None);

        _node.Session.Log.Note(
            "The latest changes in the checkpoint folder were not saved, because the code may have ended while writing them."
        );
        return null;
    }

    private async Task<IReadOnlyList<WorkFile>?> TryStoreAsync(
        List<FolderEntry> entries,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var files = await _node.Files.StoreAsync(
                Folder,
                entries,
                CodeFiles.Checkpoint,
                cancellationToken
            );
            return List().SequenceEqual(entries) ? files : null;
        }
        catch (IOException) when (!List().SequenceEqual(entries))
        {
            return null;
        }
    }

    private List<FolderEntry> List()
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
