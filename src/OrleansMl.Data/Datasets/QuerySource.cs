using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Queries;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets;

/// <summary>One pass over the rows of a database query, whose size is not known in advance.</summary>
internal sealed class QuerySource(
    IQueryRows query,
    DatasetImportRequest request,
    DataOptions options
) : IRowSource
{
    public IReadOnlyList<DatasetColumn> Schema { get; } = query.Plan(request);

    public bool ProvidesTestSplit => false;

    public long BytesTotal => 0;

    public long BytesRead => 0;

    /// <summary>Whether the types have been widened before, so that a value that does not fit means that the query's result is changing.</summary>
    public bool IsRepeated { get; init; }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var table = new TableBuffer(Schema, TableBuffer.CapacityFor(Schema, options));
        var buffer = new QueryBuffer(
            table.Columns,
            table.Capacity,
            options.MaxBytesPerBatch,
            options.MaxTextLength
        );
        foreach (var rows in query.Read(buffer, cancellationToken))
            yield return new SourceBatch(rows, table.Columns);

        if (query.NeedsAnotherPass)
            throw IsRepeated
                ? new Contracts.InvalidInputException(
                    "The query's result changed while it was read. Set the types of its decimal columns with --column."
                )
                : new ReadAgainException();
    }

    public void Dispose() { }
}
