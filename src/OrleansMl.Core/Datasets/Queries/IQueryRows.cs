using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Queries;

/// <summary>The result of a query, which an import may read several times. The methods block, so they need a dedicated thread.</summary>
public interface IQueryRows
{
    /// <summary>Whether the last pass stopped returning rows because a column needs a wider type, which the next pass uses.</summary>
    bool NeedsAnotherPass { get; }

    /// <summary>Decides the columns' types for the next pass.</summary>
    IReadOnlyList<DatasetColumn> Plan(DatasetImportRequest request);

    /// <summary>Runs the query, fills the buffer repeatedly and returns the number of rows each time.</summary>
    IEnumerable<int> Read(QueryBuffer buffer, CancellationToken cancellationToken);
}
