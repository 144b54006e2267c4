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
            if (parts[i].Import != import)
                continue;

            var shard = parts[i].Shard;
            var schema = current!.Schema;
            List<DatasetBatch> kept = [];
            await shards.ReadAsync(
                artifacts,
                shard,
                schema,
                batch =>
                    kept.Add(
                        BatchRows.Where(
                            batch,
                            schema,
                            row => batch.File != file || batch.Lines![row] != line
                        )
                    ),
                cancellationToken
            );
            kept.RemoveAll(batch => batch.Rows == 0);
            if (kept.Sum(batch => (long)batch.Rows) == shard.Rows)
                continue;
            if (current.Rows == 1)
                return false;

            parts.RemoveAt(i);
            if (kept.Count > 0)
            {
                var stored = await shards.StoreAsync(schema, kept, cancellationToken);
                parts.Insert(
                    i,
                    new(
                        current,
                        shard with
                        {
                            Artifact = stored.Artifact,
                            Rows = stored.Rows,
                            Bytes = stored.Bytes,
                        }
                    )
                );
            }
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
            ? await ResplitAsync(schema, template, all, cancellationToken)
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
                    .OrderBy(shard => shard.GetImportVersion()),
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
        List<DatasetShard> all,
        CancellationToken cancellationToken
    )
    {
        var policy = template.Splits;
        if (template.Shards.All(all.Contains))
            return await resplitter.ResplitAsync(
                schema,
                policy,
                template,
                [.. all.Where(shard => !template.Shards.Contains(shard))],
                cancellationToken
            );

        // The boundaries stay, so that training rows remain training rows, unless the removed rows were a whole split.
        var split = await resplitter.ResplitAsync(
            schema,
            policy,
            parent: null,
            all,
            cancellationToken
        );
        return split.Statistics.Count >= template.Statistics.Count
            ? split
            : await resplitter.ResplitAsync(
                schema,
                policy with
                {
                    TrainUntil = null,
                    ValidationUntil = null,
                },
                parent: null,
                all,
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
