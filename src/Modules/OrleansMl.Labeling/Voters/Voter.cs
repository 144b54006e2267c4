using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>A labeling function that is ready to run. Not thread-safe.</summary>
public abstract class Voter : IDisposable
{
    /// <summary>Votes on a batch of rows. Blocks: call it off the thread pool.</summary>
    /// <param name="columns">The values of the columns that the function reads.</param>
    /// <param name="votes">Receives a class index or <see cref="LabelClasses.None"/> for each row.</param>
    /// <returns>The number of rows on which it abstained because it could not evaluate them.</returns>
    /// <exception cref="Contracts.InvalidInputException">The function fails for these rows.</exception>
    public abstract int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    );

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Releases what the function holds.</summary>
    protected virtual void Dispose(bool disposing) { }
}
