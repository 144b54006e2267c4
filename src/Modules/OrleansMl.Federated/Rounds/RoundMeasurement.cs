using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Rounds;

/// <summary>Computes the result of an evaluation or statistics round, which leaves the weights unchanged.</summary>
internal sealed class RoundMeasurement(RoundFiles files)
{
    public async Task<CombinedRound> ComputeAsync(
        CombineRound request,
        RoundPrivacy? privacy,
        CancellationToken cancellationToken
    )
    {
        var totals = await AddUpAsync(request, cancellationToken);
        var distance = await ComparedDistance.FindAsync(files, request, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => Compute(request, privacy, totals, distance),
            cancellationToken
        );
    }

    private static CombinedRound Compute(
        CombineRound request,
        RoundPrivacy? privacy,
        long[] totals,
        double? distance
    )
    {
        var round = request.Round;
        var updates = request.Leaves.Sum(static leaf => leaf.Updates);
        privacy?.Noise(totals.Length)?.Add(totals);
        var sums = new MeasuredSums(
            round.Plan.Measure!,
            Array.ConvertAll(totals, total => Math.ScaleB(total, -round.ScaleBits)),
            updates,
            Math.ScaleB(privacy?.MeasuredDeviation(updates) ?? 0, -round.ScaleBits)
        )
        {
            Resolution = Math.ScaleB(1, -round.ScaleBits),
        };

        var result = new CombinedRound
        {
            Updates = updates,
            Base = round.Base,
            Privacy = privacy?.Spent,
        };
        if (sums.Plan.Scoring is null)
        {
            var (statistics, notes) = MeasuredStatistics.Compute(sums);
            return result with { Statistics = statistics, Notes = notes };
        }

        var evaluation = MeasuredEvaluation.Compute(
            sums,
            new(request.Evaluated)
            {
                IsContinued =
                    request.Prior is not null
                    && Math.Max(request.Population, updates) >= HoldOut.MinFleet,
                Growth = request.Prior?.FindGrowth(request.Trained) ?? 1,
                IsWithoutNew = round.IsWithoutNew,
                Distance = distance,
            }
        );
        var withoutNew = request.WithoutNew;
        return result with
        {
            Evaluations =
            [
                withoutNew is null
                    ? evaluation.Own
                    : MeasuredEvaluation.Merge(evaluation.Own, withoutNew.Evaluations[0]),
            ],
            Compared = evaluation.Compared,
            Comparison = request.Comparison is { } comparison
                ? comparison with
                {
                    Objection = withoutNew?.Comparison?.Objection ?? evaluation.Objection,
                }
                : null,
            Notes = [.. evaluation.Notes, .. SkippedExamples.FindNotes(request.Leaves, "held-out")],
        };
    }

    private async Task<long[]> AddUpAsync(CombineRound request, CancellationToken cancellationToken)
    {
        var totals = new long[request.Round.Plan.Measure!.Length];
        var part = new long[totals.Length];
        foreach (var leaf in request.Leaves.Where(static leaf => leaf.Sum is not null))
        {
            using var file = await files.AcquireAsync(leaf.Sum!.Value, cancellationToken);
            using var sum = PartialSum.Open(file.Path);
            sum.Read(0, 0, part);
            for (var i = 0; i < totals.Length; i++)
                totals[i] += part[i];
        }
        return totals;
    }
}
