using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Features;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Training.Data;

/// <summary>Finds the rows that a configuration trains on.</summary>
/// <param name="joins">Joins training rows with features; null on a host without feature views.</param>
/// <param name="learnable">Leaves out young and implausible labels; null on a host that cannot read datasets.</param>
public sealed class DataResolver(
    IGrainFactory grains,
    TrainingSets? joins = null,
    LearnableRows? learnable = null
)
{
    private TrainingSets Joins =>
        joins
        ?? throw new InvalidInputException("features: this server does not support feature views.");

    /// <summary>Returns the rows that a configuration trains on: its table, with the learnable labels only.</summary>
    /// <inheritdoc cref="ResolveTableAsync"/>
    public async Task<TrainingData> ResolveTrainingAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var table = await ResolveTableAsync(config, cancellationToken);
        return learnable is null || !config.HasCurrentDefaults
            ? table
            : table with
            {
                Rows = await learnable.GetAsync(config, table, cancellationToken),
            };
    }

    /// <summary>Returns a configuration's table with all its labels. With features, it waits for their join however long that takes.</summary>
    /// <exception cref="NotFoundException">The dataset or a feature view does not exist.</exception>
    /// <exception cref="InvalidInputException">The rows cannot be joined.</exception>
    public async Task<TrainingData> ResolveTableAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var source = await FindSourceAsync(config, cancellationToken);
        var rows =
            config.Features.Count == 0
                ? source
                : await Joins.GetAsync(
                    JoinOf(config, source),
                    "training/features",
                    cancellationToken
                );
        return new TrainingData(rows, source.Id, JoinedRows.TimeOf(rows) ?? TimeOf(config, source));
    }

    /// <summary>Checks a configuration's data without joining it, and returns the lineage names of the source (first), the views and their tables.</summary>
    /// <inheritdoc cref="ResolveTrainingAsync"/>
    public async Task<IReadOnlyList<string>> FindTrainingSourcesAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var source = await FindSourceAsync(config, cancellationToken);
        return config.Features.Count == 0
            ? [LineageNodeIds.Of(source.Id)]
            : await Joins.FindSourcesAsync(JoinOf(config, source), cancellationToken);
    }

    private async Task<DatasetManifest> FindSourceAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(config);
        return await grains
            .GetGrain<IDatasetGrain>(config.Dataset.Name)
            .DescribeVersionAsync(config.Dataset.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset {config.Dataset}, named in the configuration, was not found. Import it first."
            );
    }

    // A dataset may be ordered by a number, such as a year, by which no feature can be looked up.
    private static string? TimeOf(TrainingConfig config, DatasetManifest source) =>
        config.Time
        ?? source
            .Schema.FirstOrDefault(column =>
                column.Name == source.Splits.Time && column.Kind is ColumnKind.Date
            )
            ?.Name;

    private static TrainingSetDocument JoinOf(TrainingConfig config, DatasetManifest source) =>
        new()
        {
            Dataset = DatasetReference.Parse($"{source.Id}"),
            Time = TimeOf(config, source),
            Features = config.Features,
            Output = config.GetJoinedDatasetName(),
        };
}
