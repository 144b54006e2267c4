using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>A black-box attack by random search: it keeps each proposed change that makes the model's prediction no better.</summary>
internal sealed class QueryAttack(ReportContext context, IReadOnlyList<AttackedFeature> features)
{
    private readonly int _queries = context.Options.AttackQueries;

    /// <summary>Attacks rows at some ε. The returned errors are the worst that any query reached.</summary>
    public AttackedRows Run(AttackedRows clean, double epsilon)
    {
        var worst = clean.First(clean.Count);
        var proposals = Proposals(clean.Rows, epsilon);
        var losses = new double[clean.Count];
        Array.Fill(losses, double.NegativeInfinity);

        for (var round = 0; round < _queries && proposals.Count > 0; round++)
        {
            var open = worst.Open(context);
            if (open.Length == 0)
                break;

            var candidates = worst.Rows.Take(open);
            for (var at = 0; at < open.Length; at++)
                Propose(proposals, candidates, at, open[at], round);
            var predictions = context.Model.Predict(candidates);

            for (var at = 0; at < open.Length; at++)
            {
                var row = open[at];
                var error = AttackedRows.ErrorOf(
                    context,
                    predictions.Values[at],
                    candidates.Targets[at]
                );
                var loss = Loss(predictions, at, clean, row);
                if (loss < losses[row] && error <= worst.Errors[row])
                    continue;

                // Replaying the proposal is cheaper than copying the row.
                Propose(proposals, worst.Rows, row, row, round);
                losses[row] = loss;
                worst.Predicted[row] = predictions.Values[at];
                worst.Errors[row] = Math.Max(worst.Errors[row], error);
            }
        }
        return worst;
    }

    private List<IProposals> Proposals(ReportRows origin, double epsilon)
    {
        var moving = features.Where(feature => feature.MovesAt(epsilon)).ToLookup(f => f.Role);
        var hasNumbers = moving.Contains(FeatureRole.Number);
        var rounds =
            _queries / Math.Max(1, moving[FeatureRole.Image].Count() + (hasNumbers ? 1 : 0));

        List<IProposals> proposals =
        [
            .. moving[FeatureRole.Image]
                .Select(image => new SquareProposals(image, origin, epsilon, Math.Max(1, rounds))),
        ];
        if (hasNumbers)
            proposals.Add(new NumberProposals(moving[FeatureRole.Number], origin, epsilon, rounds));
        return proposals;
    }

    /// <summary>The first round changes all features; later rounds take turns between each image and the numbers.</summary>
    private void Propose(List<IProposals> proposals, ReportRows target, int at, int row, int round)
    {
        var random = SplitMix64.For(
            context.Seed,
            RandomPurpose.Attack,
            (target.RowNumbers[at] * _queries) + round
        );
        if (round > 0)
        {
            var (earlier, turn) = Math.DivRem(round - 1, proposals.Count);
            proposals[turn].Apply(target, at, row, earlier + 1, ref random);
            return;
        }

        foreach (var proposal in proposals)
            proposal.Apply(target, at, row, 0, ref random);
    }

    /// <summary>Returns the margin of the best wrong class, or how far a number has moved in the direction of its original error.</summary>
    private double Loss(ReportPredictions predictions, int at, AttackedRows clean, int row)
    {
        var target = clean.Rows.Targets[row];
        if (!context.IsClassification)
            return clean.Predicted[row] < target ? -predictions.Values[at] : predictions.Values[at];

        var wrong = 0.0;
        for (var label = 0; label < predictions.ClassCount; label++)
        {
            if (label != (int)target)
                wrong = Math.Max(wrong, predictions.ProbabilityOf(at, label));
        }
        return wrong / Math.Max(predictions.ProbabilityOf(at, (int)target), 1e-300);
    }
}
