using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Looks up some features of one view for batches of rows.</summary>
internal interface IViewReader : IDisposable
{
    /// <summary>Returns a column for each feature.</summary>
    Task<IReadOnlyList<ColumnBatch>> ReadAsync(
        LookupRows rows,
        CancellationToken cancellationToken
    );
}
