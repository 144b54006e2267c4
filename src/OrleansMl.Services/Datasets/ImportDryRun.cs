using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.DryRuns;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Effects;
using OrleansMl.Services.Datasets.Browsing;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Validation;

namespace OrleansMl.Services.Datasets;

/// <summary>Reads, splits and validates files exactly as an import does, but stores neither shards nor a version.</summary>
public sealed class ImportDryRun(
    IGrainFactory grains,
    IScratchImporters importers,
    ImportProtection protection,
    PrivateDatasets privateDatasets,
    IDatasetShards shards,
    IRowExpressions sql,
    TimeProvider time,
    ImportSuppression? suppression = null,
    Lazy<IChangeEffects>? effects = null
)
{
    private const int ShownRows = 5;

    /// <summary>Previews an import whose files are paths on this silo.</summary>
    /// <exception cref="Contracts.InvalidInputException">The import would fail with this error.</exception>
    public async Task<ImportPreview> RunAsync(
        ImportSpec import,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(import);
        var grain = grains.GetGrain<IDatasetGrain>(import.Dataset);
        var parent = import.Options.Append
            ? await ImportRequests.FindParentAsync(
                grain,
                import.Dataset,
                privateDatasets,
                cancellationToken
            )
            : null;
        var request = ImportRequests.Create(
            import,
            [.. import.Files.Select(file => new DatasetSourceFile(file.Name, file.Path!))],
            parent,
            await protection.PlanAsync(import, parent, cancellationToken),
            suppression is null
                ? null
                : await suppression.FindAsync(import.Dataset, cancellationToken),
            await ImportRequests.ChooseRepeatsAsync(
                import.Dataset,
                privateDatasets,
                cancellationToken
            )
        );

        using var scratch = importers.Create();
        var result = await scratch.ImportAsync(request, progress: null, cancellationToken);

        // The notes and statistics of an append also describe the existing rows.
        var dataset = await grain.GetAsync(cancellationToken);
        if (dataset?.Privacy is { IsPrivate: true })
            return new ImportPreview(result.Schema, dataset);

        var verdict = await new DataValidation(scratch, shards, sql).ValidateAsync(
            dataset,
            result.Schema,
            result.Shards,
            areAppended: parent is not null,
            cancellationToken
        );
        var planned = new DatasetManifest
        {
            Id = new(import.Dataset, (dataset?.Versions ?? []).DefaultIfEmpty().Max() + 1),
            Parent = parent?.Id.Version,
            Schema = result.Schema,
            Shards = result.Shards,
            Splits = result.Splits,
            Statistics = result.Statistics,
            Rows = result.Shards.Sum(shard => shard.Rows),
            Bytes = result.Shards.Sum(shard => shard.Bytes),
            Anomalies = verdict?.Anomalies ?? [],
        };
        return new ImportPreview(result.Schema, dataset)
        {
            Rows = planned.Rows,
            Statistics = result.Statistics,
            Layout = result.Layout,
            Reading =
            [
                .. result.Reading,
                .. ImportProtection.DescribeEarlierVersions(dataset, result.PersonalData),
            ],
            PersonalData = result.PersonalData,
            Verdict = verdict,
            Effects = effects is null
                ? []
                : await effects.Value.FindAsync(
                    new DatasetChange(planned) { Scratch = scratch },
                    cancellationToken
                ) ?? [],
            FirstRows = await new DatasetRows(scratch, shards, sql, time).ReadAsync(
                result.Shards,
                result.ImagePacks,
                result.Schema,
                [.. Enumerable.Range(0, ShownRows).Select(row => (long)row)],
                cancellationToken
            ),
        };
    }
}
