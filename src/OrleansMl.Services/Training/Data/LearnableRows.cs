using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Training.Data;

/// <summary>
/// Stores a table with its <see cref="MatureLabels"/> and without its <see cref="ImplausibleLabels"/> as a derived dataset version, like a
/// join. Every model family, a search's trials, a promotion's comparison and the loop's copy then read the same labels. The rows of an
/// application's class also lose each <see cref="LeakedInput"/>, because nobody has chosen those columns.
/// </summary>
public sealed class LearnableRows(
    IGrainFactory grains,
    BlockingRowReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    IProjects projects
)
{
    /// <summary>An earlier copy is looked for among this many versions. Beyond them, it is stored again.</summary>
    private const int MaxSearchedVersions = 8;

    /// <inheritdoc cref="MatureLabels.Find"/>
    internal Task<MatureLabels?> FindLabelsAsync(
        TrainingConfig config,
        DatasetManifest table,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread.RunAsync(
            () =>
                MatureLabels.Find(config, table, columns =>
                    reader.Read(table, columns, cancellationToken)
                ),
            cancellationToken
        );

    /// <summary>Returns the rows to train on, which are the table's own unless a label or an input changes.</summary>
    /// <exception cref="InvalidInputException">The keys of <c>outcomes</c> do not fit the table, or the derived dataset's name is taken.</exception>
    internal async Task<DatasetManifest> GetAsync(
        TrainingConfig config,
        TrainingData table,
        CancellationToken cancellationToken
    )
    {
        var source = table.AsSource();
        var labels = await FindLabelsAsync(config, source, cancellationToken);
        var mature = labels is { Changes: true } ? labels : null;
        var leaks = config.RowClass is null
            ? []
            : await DedicatedThread.RunAsync(
                () =>
                    LeakedInput.Find(config, source, labels, columns =>
                        reader.Read(source, columns, cancellationToken)
                    ),
                cancellationToken
            );
        var implausible = await FindImplausibleAsync(config, source, cancellationToken);
        List<string> notes =
        [
            .. implausible.Select(each => each.Note).Prepend(mature?.Note).OfType<string>(),
            .. leaks.Select(leak => leak.Note),
        ];
        if (notes.Count == 0)
            return table.Rows;

        var name = config.GetJoinedDatasetName();
        projects.Require(config.Model, ResourceUse.Store(ResourceKind.Dataset, name));
        var grain = grains.GetGrain<IDatasetGrain>(name);
        var dataset = await grain.GetAsync(cancellationToken);
        if (dataset?.Latest is { } latest && JoinedRows.SourceOf(latest) is null)
            throw new InvalidInputException(
                $"The training rows would overwrite the dataset '{name}', which contains other data. Its name is derived from the model's name. Choose another model name, or delete the existing dataset."
            );

        var hash = Derivations.HashOf([
            .. notes,
            $"{table.Source}",
            $"{table.Rows.Id}",
            .. source.Shards.Select(shard => $"{shard.Artifact}"),
        ]);
        foreach (
            var version in (dataset?.Versions ?? []).OrderDescending().Take(MaxSearchedVersions)
        )
        {
            if (
                await grain.GetVersionAsync(version, cancellationToken) is { } stored
                && stored.Origin?.Hash == hash
            )
                return stored;
        }

        using var writes = new ArtifactWriteScope();
        var commit = await WriteAsync(source, mature, implausible, leaks, cancellationToken);
        var join = table.Rows.Id == table.Source ? null : table.Rows;
        commit = commit with
        {
            Reading = [.. join?.Reading ?? [], .. notes],
            Origin = (join?.Origin ?? new() { Hash = hash, Datasets = [table.Source] }) with
            {
                Hash = hash,
            },
        };
        return await grain.CommitAsync(commit, cancellationToken);
    }

    private async Task<IReadOnlyList<ImplausibleLabels>> FindImplausibleAsync(
        TrainingConfig config,
        DatasetManifest table,
        CancellationToken cancellationToken
    )
    {
        string[] targets =
        [
            .. config
                .Outputs.Where(output => output.Type is FeatureType.Number)
                .Select(output => output.Column),
        ];
        if (
            targets.Length == 0
            || !config.LearnsTableLabels
            || config.Outcomes is { KeepImplausible: true }
        )
            return [];

        return await reader.FindImplausibleAsync(targets, table, cancellationToken);
    }

    private async Task<DatasetCommit> WriteAsync(
        DatasetManifest source,
        MatureLabels? mature,
        IReadOnlyList<ImplausibleLabels> implausible,
        IReadOnlyList<LeakedInput> leaks,
        CancellationToken cancellationToken
    )
    {
        List<DatasetColumn> schema =
        [
            .. source.Schema.Select(column =>
                column.Name == mature?.Column
                || implausible.Any(each => each.Column == column.Name)
                || leaks.Any(leak => leak.Column == column.Name)
                    ? column with
                    {
                        Nullable = true,
                    }
                    : column
            ),
        ];
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        List<DatasetShard> written = [];
        foreach (var shard in source.Shards)
        {
            if (
                await shards.RewriteAsync(artifacts, shard, schema, Change, cancellationToken) is
                { } copy
            )
                written.Add(copy.WithRuns(copy.GetRuns().Select(AsDerived)));
        }

        var suffix =
            mature is not null ? JoinedRows.MatureSuffix
            : implausible.Count > 0 ? JoinedRows.PlausibleSuffix
            : JoinedRows.LeaksSuffix;
        return new()
        {
            CommandId = $"labels-{Guid.NewGuid():N}",
            Schema = schema,
            NewShards = written,
            Splits = mature?.Splits ?? source.Splits,
            Statistics = statistics.ToStatistics(),
            Source = $"{source.Id}{suffix}",
            ImagePacks = source.ImagePacks,
            Form = source.Form,
        };

        DatasetBatch Change(DatasetBatch batch, RowRun run, long first)
        {
            var changed = implausible.Aggregate(
                mature?.Apply(batch, schema) ?? batch,
                (rows, labels) => labels.RemoveFrom(rows, schema)
            );
            changed = leaks.Aggregate(changed, (rows, leak) => leak.RemoveFrom(rows, schema));
            statistics.Add(changed);
            return changed;
        }

        // An update selects its new rows by the versions of the source.
        static RowRun AsDerived(RowRun run) =>
            new()
            {
                Rows = run.Rows,
                SinceVersion = 0,
                SourceVersion = run.SinceVersion,
            };
    }
}
