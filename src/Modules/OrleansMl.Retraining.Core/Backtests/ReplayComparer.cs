using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Compares two versions of a replay on the rows, and by the scores, that a silo's comparison would use.</summary>
internal sealed class ReplayComparer(ReplayModel model, ReplayShards shards)
{
    /// <param name="document">Names both versions and the dataset by their numbers.</param>
    /// <exception cref="Contracts.InvalidInputException">The versions cannot be compared on these rows.</exception>
    public ModelComparison Compare(EvaluateDocument document)
    {
        var split = document.Split;
        var rows = model.FindRows(
            DatasetVersionId.Parse(document.Dataset!, CultureInfo.InvariantCulture)
        );
        var versions = Array.ConvertAll([document.Model, document.Against!], id =>
            model.Find(ModelVersionId.Parse(id, CultureInfo.InvariantCulture).Version)!
        );
        var chosen = ComparedRows.Choose(rows, Array.ConvertAll(versions, Describe), split);
        using var ownFit = split is "test" ? versions[0].OpenJudgedFit(rows) : null;
        using var otherFit = split is "test" ? versions[1].OpenJudgedFit(rows) : null;
        versions = [ownFit ?? versions[0], otherFit ?? versions[1]];
        var comparison = Score(versions, rows, chosen);
        return
            comparison is { Unanswered: 0, Slices: [{ Rows: 0 }] }
            && chosen.Fallback is { } fallback
            ? Score(versions, rows, fallback)
            : comparison;

        ComparedRows.Side Describe(ReplayVersion version) =>
            ComparedRows.Side.Of(
                version.Snapshot,
                version.Snapshot.Lineage.Seen,
                ComparedRows.UsesJudged(split) ? version.FindJudged(rows) : null,
                rows
            );
    }

    private static SidePredictions Predict(
        ReplayVersion version,
        JudgedRows? judged,
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        long position,
        int[] rows
    )
    {
        var predictions = new SidePredictions();
        foreach (var part in rows.GroupBy(row => judged?.Contains(position + row) == true))
        {
            predictions.HasUsedJudged |= part.Key;
            predictions.Add(
                part.Key
                    ? judged!.Take(position, [.. part])
                    : version.Run(version.ReadInputs(batch, schema, [.. part])),
                offset: 0
            );
        }
        return predictions;
    }

    private ModelComparison Score(
        ReplayVersion[] versions,
        DatasetManifest dataset,
        ComparedRows chosen
    )
    {
        var outputs = ComparedOutputs.Pair(
            Array.ConvertAll(versions, version => version.Snapshot),
            dataset
        );
        List<ComparedSide> sides =
        [
            .. versions.Select(
                (version, side) =>
                    new ComparedSide(
                        version.Snapshot.Id,
                        new(version.Snapshot.Signature, RowSource.Of(dataset)),
                        outputs[side]
                    )
            ),
        ];
        var tally = new ComparisonTally(
            shards.Read,
            versions[0].Snapshot,
            dataset,
            sides,
            program: null,
            slices: []
        );
        var ranges = dataset
            .Shards.GetRanges()
            .Where(range => chosen.MayInclude(range.Shard, range.Position))
            .SelectMany(range => range.Cut(ShardRuns.BlockRows));
        foreach (var range in ranges)
        {
            var batch = shards.Read(range, dataset.Schema).Single();
            if (chosen.Select(batch, range.Position) is not [_, ..] rows)
                continue;

            var predicted = versions.Select(
                (version, side) =>
                    Predict(
                        version,
                        chosen.JudgedOf(side),
                        batch,
                        dataset.Schema,
                        range.Position,
                        rows
                    )
            );
            tally.Add(
                ReplayShards.PathOf(range.Shard),
                range.Skip,
                range.Rows,
                rows,
                [.. predicted]
            );
        }

        var scores = tally.ToScores();
        return new()
        {
            Model = sides[0].Model,
            Against = sides[1].Model,
            Dataset = dataset.Id,
            RowNote =
                scores[0].Rows == 0
                    ? null
                    : chosen.Describe(
                        sides.Where(side => side.Notes.HasUsedJudged).Select(side => side.Model)
                    ),
            Unanswered = tally.Unanswered,
            Slices = scores,
        };
    }
}
