using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Reports.Tasks;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Reports;

/// <summary>The exact versions that a report is about.</summary>
/// <param name="Version">The model version.</param>
/// <param name="Dataset">The rows; null if <paramref name="Obstacle"/> is set.</param>
/// <param name="Obstacle">Why no rows can be evaluated; null if they can.</param>
internal sealed record ReportSubject(
    ModelVersionSnapshot Version,
    DatasetManifest? Dataset,
    string? Obstacle
)
{
    /// <summary>The training data of an imported model that is evaluated on other rows; null if it is unknown or has other columns.</summary>
    public DatasetManifest? Training { get; private init; }

    /// <summary>The versions that the training rows and the evaluated rows were copied from; null if that is unknown.</summary>
    public (DatasetVersionId Training, DatasetVersionId Evaluated)? Originals { get; private init; }

    /// <summary>Resolves and checks a request.</summary>
    /// <exception cref="NotFoundException">The model or the dataset does not exist.</exception>
    /// <exception cref="InvalidInputException">The request names no dataset for an imported model, or a column or split that the dataset lacks.</exception>
    public static async Task<ReportSubject> FindAsync(
        IGrainFactory grains,
        ReportDocument request,
        CancellationToken cancellationToken
    )
    {
        var parts = request.Model.Split('@');
        var model = grains.GetGrain<IModelGrain>(parts[0]);
        var number = await model.ResolveAsync(
            parts.ElementAtOrDefault(1) ?? "latest",
            cancellationToken
        );
        var version = (
            number is null ? null : await model.GetVersionAsync(number.Value, cancellationToken)
        ) ?? throw new NotFoundException($"Model version {request.Model} was not found.");
        if (ReportTarget.FindObstacle(version) is { } obstacle)
            return new(version, null, obstacle);
        if (
            TaskRegistry.Of(version.Signature).IsNamed
            && version.Lineage.Dataset is null
            && request.Dataset is null
        )
            return new(
                version,
                null,
                "its training dataset is not in this cluster; name a labeled dataset (--data)"
            );

        var reference = DatasetReference.Parse(
            request.Dataset
                ?? version.Lineage.Dataset?.ToString()
                ?? throw new InvalidInputException(
                    $"dataset: {version.Id} was not trained in this cluster, so you must specify a labeled dataset for the report. Run: oml model report {version.Id} --data DATASET --label COLUMN"
                )
        );
        var dataset = await grains
            .GetGrain<IDatasetGrain>(reference.Name)
            .DescribeVersionAsync(reference.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset version {reference} was not found. Choose another dataset (--data)."
            );

        // The rows that were added since, such as later outcomes, may be the only ones that the version has not learned.
        if (
            request is { Dataset: null, Split: null }
            && RowSelection.HasFewJudgedRows(version)
            && await grains
                .GetGrain<IDatasetGrain>(reference.Name)
                .DescribeVersionAsync(null, cancellationToken)
                is { } latest
            && RowSelection.OfUnlearned(version, latest) is not null
        )
            dataset = latest;

        if (dataset.Policy is not null)
            return new(
                version,
                null,
                $"dataset '{reference.Name}' is private, so its rows cannot be reported on; name another dataset (--data)"
            );

        var originals = await FindOriginalsAsync(dataset.Id);
        var split = RowSelection.Of(version, dataset, request.Split, originals).Split;
        var evaluation = new EvaluateDocument
        {
            Model = request.Model,
            Dataset = request.Dataset,
            Split = split,
        };
        var requested = dataset.Id;
        dataset = await UnseenRows.ChooseAsync(
            grains,
            dataset,
            [version],
            evaluation,
            cancellationToken
        );

        // Reject a misspelled column now rather than in the task.
        CheckTarget(version, dataset, request);
        foreach (var group in request.Groups)
            ReportTarget.RequireColumn(dataset, "groups", group);
        GroupMetrics.RequireDistinctNames(request.Groups);
        return new(version, dataset, null)
        {
            Originals = dataset.Id == requested ? originals : await FindOriginalsAsync(dataset.Id),
            Training = await FindTrainingAsync(
                grains,
                version,
                dataset,
                request.Split,
                cancellationToken
            ),
        };

        Task<(DatasetVersionId Training, DatasetVersionId Evaluated)?> FindOriginalsAsync(
            DatasetVersionId evaluated
        ) =>
            OriginalDatasets.FindAsync(version, evaluated, async id =>
                await grains
                    .GetGrain<IDatasetGrain>(id.Name)
                    .DescribeVersionAsync(id.Version, cancellationToken)
            );
    }

    private static void CheckTarget(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        ReportDocument request
    )
    {
        if (TaskRegistry.Of(version.Signature).IsNamed)
        {
            _ = TaskColumns.Of(version, dataset, request.Label);
            return;
        }

        var reader = new OutputReader(version, ReportTarget.Of(version, dataset, request.Label));
        if (request.ExplainedClass is { } explained && reader.ModelClassCount > 0)
            _ = ExplainedClass.IndexOf(explained, reader.Classes);
    }

    private static async Task<DatasetManifest?> FindTrainingAsync(
        IGrainFactory grains,
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    )
    {
        // Another version of the training dataset would contain the training rows.
        if (
            version.Lineage is not { Config: null, Dataset: { } id }
            || id.Name == dataset.Id.Name
            || RowSelection.Of(version, dataset, split, originals: null).MembershipObstacle is null
        )
            return null;

        var training = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, cancellationToken);
        return
            training is { Policy: null }
            && dataset.Schema.All(column =>
                training.Schema.Any(other => HaveSameType(column, other))
            )
            ? training
            : null;

        static bool HaveSameType(DatasetColumn one, DatasetColumn other) =>
            one.Name == other.Name
            && one.Kind == other.Kind
            && one.Shape.SequenceEqual(other.Shape);
    }
}
