using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Services.Features.Joins;

namespace OrleansMl.Retraining.Backtests;

/// <summary>A backtest's document, resolved against the cluster.</summary>
/// <param name="Config">The first training.</param>
/// <param name="Table">The rows, without their features.</param>
/// <param name="Views">The features to join.</param>
internal sealed record BacktestPlan(
    TrainingConfig Config,
    DatasetManifest Table,
    IReadOnlyList<SelectedView> Views,
    BacktestSettings Settings
)
{
    /// <summary>Lists the columns of the tables that are purged when the backtest ends.</summary>
    public List<string> ListUploadedColumns() =>
        [
            .. Views
                .Select(selected => selected.View.Root?.Table)
                .Prepend(Table)
                .OfType<DatasetManifest>()
                .Where(table => BacktestUploads.IsUpload(table.Id.Name))
                .SelectMany(table => table.Schema)
                .Select(column => column.Name)
                .Distinct(),
        ];
}
