using OrleansMl.Core.Documents;
using OrleansMl.Engines.Torch.Datasets.Text;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Owns the temporary files of a training whose rows do not fit in memory. Not thread-safe.</summary>
/// <param name="path">An existing directory.</param>
/// <param name="budget">The worker's memory.</param>
/// <param name="pulse">Beats while the files are read or written.</param>
internal sealed class SpillDirectory(string path, MemoryBudget budget, WorkerPulse pulse)
    : IDisposable
{
    private readonly List<SpillFile> _files = [];
    private SparseEntryFile? _entries;

    /// <summary>The entries of all sparse rows. Tables share the file, so copying a row copies only its location.</summary>
    public SparseEntryFile SparseEntries => _entries ??= new(Path.Combine(path, "sparse-rows.bin"));

    /// <summary>The worker's memory.</summary>
    public MemoryBudget Budget => budget;

    /// <summary>Creates a file for one or more rows.</summary>
    /// <exception cref="IOException">The disk is too full.</exception>
    public SpillFile Create(long rows, int rowBytes)
    {
        var file = Path.Combine(path, $"rows-{_files.Count}.bin");
        try
        {
            _files.Add(new SpillFile(this, file, rows, rowBytes));
            return _files[^1];
        }
        catch (IOException error)
        {
            throw new IOException(
                $"The dataset's rows do not fit within {budget}. Spilling {ByteSize.Format(rows * rowBytes)} of rows to the silo's scratch directory failed. Free disk space, or raise the memory limit. {error.Message}",
                error
            );
        }
    }

    /// <inheritdoc cref="WorkerPulse.Beat"/>
    public void Heartbeat() => pulse.Beat();

    /// <summary>Returns the memory of a finished phase to the operating system.</summary>
    public void Release()
    {
        _files.ForEach(file => file.Release());
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    public void Dispose()
    {
        _files.ForEach(file => file.Dispose());
        _entries?.Dispose();
    }
}
