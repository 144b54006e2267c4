using OrleansMl.Contracts;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets;

/// <summary>Skips the rows of erased entities before any column is dropped or pseudonymized.</summary>
internal sealed class SuppressedSource(IRowSource source, IRowFilter? filter, bool allowsEmpty)
{
    public IEnumerable<string> Notes()
    {
        if (filter is { RemovedRows: > 0 })
            yield return $"warning: skipped {Plurals.Count(filter.RemovedRows, "row")} with an erased value; see 'oml erasure list'";
        if (filter is { RedactedCells: > 0 })
            yield return $"warning: replaced an erased value with {ErasedValues.Placeholder} in {Plurals.Count(filter.RedactedCells, "cell")}";
    }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken) =>
        filter is null ? source.ReadBatches(cancellationToken) : Filter(filter, cancellationToken);

    private IEnumerable<SourceBatch> Filter(IRowFilter eraser, CancellationToken cancellationToken)
    {
        var rows = 0L;
        foreach (var batch in source.ReadBatches(cancellationToken))
        {
            var kept = eraser.Apply(
                new(batch.Rows, new byte[batch.Rows], batch.Columns)
                {
                    Lines = batch.Lines,
                    File = batch.File,
                }
            );
            rows += kept.Rows;
            if (kept.Rows > 0)
                yield return batch with
                {
                    Rows = kept.Rows,
                    Columns = kept.Columns,
                    Lines = kept.Lines,
                    File = kept.File,
                };
        }

        if (rows == 0 && eraser.RemovedRows > 0 && !allowsEmpty)
            throw new InvalidInputException(
                "Expected at least one row to import, but every row has an erased value. See 'oml erasure list'."
            );
    }
}
