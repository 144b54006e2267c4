using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>Creates dataset versions from rows that were imported earlier.</summary>
public sealed class DatasetRevisions(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IDatasetResplitter resplitter,
    TimeProvider time
)
{
    /// <summary>Creates a version without the row that an import read from an incomplete line. Does nothing if the newest version lacks that row.</summary>
    /// <param name="name">The dataset.</param>
    /// <param name="import">The version that imported the line.</param>
    /// <param name="file">The file's name.</param>
    /// <param name="line">The line on which the row starts.</param>
    /// <returns>False if the row is the dataset's only one, so that there is nothing left to append to.</returns>
    public async Task<bool> RemoveRowAsync(
        string name,
        int import,
        string file,
        long line,
        CancellationToken cancellationToken
    )
    {
        var current = await grains
            .GetGrain<IDatasetGrain>(name)
            .GetVersionAsync(null, cancellationToken);
        List<RevisionShard> parts = [.. RevisionShard.Of(current)];
        for (var i = parts.Count - 1; i >= 0; i--)
        {
            if (!parts[i].Imports.Contains(import))
                continue;

            var shard = parts[i].Shard;
            var schema = current!.Schema;
            var kept = await shards.RewriteAsync(
                artifacts,
                shard,
                schema,
                (batch, run, _) =>
                    run.GetImportVersion() == import && batch.File == file
                        ? BatchRows.Where(batch, schema, row => batch.Lines![row] != line)
                        : batch,
                cancellationToken
            );
            if (kept?.Rows == shard.Rows)
                continue;
            if (current.Rows == 1)
                return false;

            parts.RemoveAt(i);
            if (kept is not null)
                parts.Insert(i, new(current, kept));
            await CommitAsync(
                name,
                current,
                parts,
                $"{current.Id} without the incomplete line {line} of {file}",
                [],
                cancellationToken
            );
            break;
        }
        return true;
    }

    /// <summary>Returns the shards with only the rows of some imports. A merged shard that also has other rows is rewritten.</summary>
    internal async Task<List<RevisionShard>> KeepImportsAsync(
        IEnumerable<RevisionShard> parts,
        Func<int, bool> keeps,
        CancellationToken cancellationToken
    )
    {
        List<RevisionShard> kept = [];
        foreach (var part in parts)
        {
            if (
                await shards.KeepRunsAsync(
                    artifacts,
                    part.Shard,
                    part.Source.Schema,
                    run => keeps(run.GetImportVersion()),
                    cancellationToken
                ) is
                { } shard
            )
                kept.Add(part with { Shard = shard });
        }
        return kept;
    }

    /// <summary>Commits a version of exactly these shards, and the verdicts with it.</summary>
    /// <exception cref="ConflictException">The shards' columns do not fit together, or <paramref name="current"/> is no longer the newest version.</exception>
    internal async Task<DatasetManifest> CommitAsync(
        string name,
        DatasetManifest? current,
        IReadOnlyList<RevisionShard> parts,
        string source,
        IReadOnlyList<DatasetVerdict> verdicts,
        CancellationToken cancellationToken
    )
    {
        // The version that contributes the oldest rows determines the columns and the split policy.
        var template = parts[0].Source;
        PersonalDataChecks.CheckCombination([
            .. parts.Select(part => part.Source).DistinctBy(version => version.Id),
        ]);
        var schema = MergeSchemas(
            template,
            parts.Select(part => part.Source).DistinctBy(version => version.Id)
        );
        List<DatasetShard> all = [.. parts.Select(part => part.Shard)];

        var split = SplitColumns.DecideSplits(template.Splits)
            ? await ResplitAsync(schema, template, parts, cancellationToken)
            : new ResplitResult(
                template.Splits,
                [],
                all,
                await SumAsync(schema, all, cancellationToken),
                []
            );

        var commit = new DatasetCommit
        {
            CommandId = $"revision-{Guid.NewGuid():N}",
            AppendTo = current?.Id.Version,
            ParentErasedAt = current?.ErasedAt,
            Revision = new DatasetRevision { Verdicts = verdicts },
            Schema = schema,
            NewShards =
            [
                .. split
                    .ParentShards.Concat(split.AddedShards)
                    .OrderBy(shard => shard.GetRuns()[0].GetImportVersion()),
            ],
            Splits = split.Splits,
            Statistics = split.Statistics,
            Source = source,
            Reading = split.Notes,
            ImagePacks = [.. parts.SelectMany(part => part.Source.ImagePacks ?? []).Distinct()],
            Form = template.Form,
            PersonalData = template.PersonalData,
            Events = current?.Events,
        };
        var grain = grains.GetGrain<IDatasetGrain>(name);
        return await GrainRetry.CallAsync(
            () => grain.CommitAsync(commit, cancellationToken),
            time,
            cancellationToken
        );
    }

    /// <summary>Returns the columns that describe the rows of all these versions.</summary>
    internal static IReadOnlyList<DatasetColumn> MergeSchemas(
        DatasetManifest template,
        IEnumerable<DatasetManifest> sources
    )
    {
        var merged = template;
        foreach (var source in sources)
        {
            // Integers that were stored before their column was widened are read as numbers.
            DatasetColumn[] columns =
            [
                .. source.Schema.Select(column =>
                    merged.Schema.Any(wide =>
                        wide.Name == column.Name && DatasetSchemas.Widens(column, wide)
                    )
                        ? column with
                        {
                            Kind = ColumnKind.Number,
                        }
                        : column
                ),
            ];
            try
            {
                merged = merged with { Schema = DatasetSchemas.Append(merged, columns) };
            }
            catch (InvalidInputException error)
            {
                throw new ConflictException(
                    $"The rows of {source.Id} and {template.Id} cannot be combined, so nothing was changed. {error.Message}",
                    error
                );
            }
        }
        return merged.Schema;
    }

    private async Task<ResplitResult> ResplitAsync(
        IReadOnlyList<DatasetColumn> schema,
        DatasetManifest template,
        IReadOnlyList<RevisionShard> parts,
        CancellationToken cancellationToken
    )
    {
        var policy = template.Splits;
        var byIsKept = parts.ToLookup(
            part => part.Source.Id == template.Id && part.Shard.SinceVersion > 0,
            part => part.Shard
        );
        if (byIsKept[true].Sum(shard => shard.Rows) == template.Rows)
            return await resplitter.ResplitAsync(
                new(
                    template.Id.Name,
                    schema,
                    policy,
                    template with
                    {
                        Shards = [.. byIsKept[true]],
                    },
                    [.. byIsKept[false]]
                ),
                cancellationToken
            );

        // The boundaries stay, so that training rows remain training rows, unless the removed rows were a whole split.
        var all = new ResplitRequest(
            template.Id.Name,
            schema,
            policy,
            Parent: null,
            [.. parts.Select(part => part.Shard)]
        );
        var split = await resplitter.ResplitAsync(all, cancellationToken);
        return split.Statistics.Count >= template.Statistics.Count
            ? split
            : await resplitter.ResplitAsync(
                all with
                {
                    Policy = policy with { TrainUntil = null, ValidationUntil = null },
                },
                cancellationToken
            );
    }

    private async Task<IReadOnlyList<SplitStatistics>> SumAsync(
        IReadOnlyList<DatasetColumn> schema,
        List<DatasetShard> all,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        foreach (var shard in all)
            await shards.ReadAsync(artifacts, shard, schema, statistics.Add, cancellationToken);
        return statistics.ToStatistics();
    }
}
