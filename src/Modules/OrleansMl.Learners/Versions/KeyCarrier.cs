using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>
/// Converts a key's sums to those that its events would have given with another version. The sampled events are converted exactly. For the
/// others, the difference between the versions is a linear function of the terms, fitted to the key's samples or else to the partition.
/// Not thread-safe.
/// </summary>
/// <param name="effects">The shared estimates for <paramref name="target"/>.</param>
/// <param name="retention">The factor by which each event fades the earlier ones.</param>
internal sealed class KeyCarrier(
    VersionHistory history,
    BaseVersion target,
    MixedEffects effects,
    double retention
)
{
    private const int MinSamples = 6;
    private const double MinShiftedWeight = 4;
    private const double WeightTolerance = 0.01;
    private const double MaxRecentDeviations = 2;

    private readonly string[] _names = history.Layouts[target.Layout];
    private readonly Dictionary<int, VersionShift?> _shifts = [];

    /// <summary>Returns a copy of a key for the target, and its <see cref="CarriedSums.Slopes"/>.</summary>
    /// <param name="scored">For each sample, its terms with the target's score; null if the target rejects it.</param>
    /// <param name="row">The terms of the event that the key is about to learn, if any.</param>
    public (KeyState Key, double[]? Slopes) Carry(
        KeyState key,
        double[]?[] scored,
        double[]? row = null
    )
    {
        var own = key.Fit;
        var carried = Convert(own, key.Samples.Zip(scored), row);
        var restored = key.Backup is null ? null : Restore(key, scored, row);
        var isRestored =
            restored is not null
            && (
                history.Find(own.BaseVersionId).MixesUnits
                || IsBetter(restored, carried, key.Backup!.BaseVersionId == target.Id)
            );

        var (sums, slopes) = isRestored ? restored! : carried;

        // The errors under a bad version say nothing about the next ones.
        var reach = MaxRecentDeviations * Math.Sqrt(effects.Noise);
        foreach (ref var average in KeySums.Averages(sums))
            average = Math.Clamp(average, -reach, reach);

        var keepsBackup = isRestored || key.Backup?.Sums[0] > own.Sums[0];
        var copy = key.Copy();
        copy.Sums = sums;
        copy.BaseVersionId = target.Id;
        copy.Layout = target.Layout;
        copy.Backup = keepsBackup ? key.Backup : own;
        if (copy.Backup!.BaseVersionId == target.Id)
            copy.Backup = null;
        copy.Samples.Rescore(i => scored[i]?[1] ?? double.NaN, keepsBackup);
        return (copy, slopes);
    }

    /// <summary>Returns a key's correction from the partition's shifts alone; null if none leads to the target.</summary>
    public KeyCorrection? Estimate(KeyState key) =>
        new[] { key.Fit, key.Backup }.FirstOrDefault(fit =>
            fit is not null && ShiftOf(fit) is not null
        )
            is { } source
            ? effects.Solve(Convert(source, [], row: null).Sums)
            : null;

    private static bool IsBetter(CarriedSums restored, CarriedSums carried, bool isExact) =>
        (restored.Slopes is null) != (carried.Slopes is null)
            ? restored.Slopes is null
            : restored.Sums[0] > carried.Sums[0] + (isExact ? -WeightTolerance : WeightTolerance);

    private static double Dot(double[] weights, double[] terms) =>
        weights.Select((weight, j) => weight * terms[j]).Sum();

    private VersionShift? ShiftOf(KeyFit fit)
    {
        if (!_shifts.TryGetValue(fit.BaseVersionId, out var shift))
        {
            shift = history.Between(fit.BaseVersionId, target.Id);
            _shifts[fit.BaseVersionId] = shift;
        }
        return shift;
    }

    private CarriedSums Restore(KeyState key, double[]?[] scored, double[]? row)
    {
        var backup = key.Backup! with { Sums = [.. key.Backup.Sums] };
        KeySums.Fade(backup.Sums, Math.Pow(retention, key.Events - backup.Events));
        var samples = key
            .Samples.Select(sample => sample with { Score = sample.BackupScore })
            .Zip(scored)
            .ToLookup(each => each.First.Position <= backup.Position);

        var restored = Convert(backup, samples[true], row);
        foreach (var (sample, terms) in samples[false])
        {
            if (terms is not null)
                Add(restored.Sums, sample, terms, fraction: 1);
        }
        return restored;
    }

    private CarriedSums Convert(
        KeyFit fit,
        IEnumerable<(KeySample Sample, double[]? Terms)> samples,
        double[]? row
    )
    {
        if (fit.BaseVersionId == target.Id)
            return new([.. fit.Sums]);

        var usable = samples
            .Where(each => each.Terms is not null && !double.IsNaN(each.Sample.Score))
            .Select(each => (each.Sample, Terms: each.Terms!))
            .ToList();
        var sampled = usable.Sum(each => each.Sample.Weight);
        return usable.Count >= MinSamples || (usable.Count > 0 && sampled >= fit.Sums[0] / 2)
            ? new(ConvertBySamples(fit, usable, sampled))
            : ConvertByShift(fit, row);
    }

    private double[] ConvertBySamples(
        KeyFit fit,
        List<(KeySample Sample, double[] Terms)> samples,
        double sampled
    )
    {
        var sums = KeySums.Create(_names.Length);
        var trust = 0.0;
        var unsampled = fit.Sums[0] - sampled;
        if (unsampled > WeightTolerance)
        {
            var difference = FitDifference(fit, samples);
            var limited = samples.ConvertAll(each => effects.Limit(each.Terms));
            sums = Transform(
                fit,
                difference.Weights,
                kept: 1,
                [.. _names.Select((_, j) => limited.Average(terms => terms[j]))]
            );

            // The other events cannot determine the correction more precisely than the difference is known.
            trust =
                difference.Variance * unsampled > effects.Noise
                    ? effects.Noise / (difference.Variance * unsampled)
                    : 1;
            KeySums.Fade(sums, trust);
        }

        foreach (var (sample, terms) in samples)
            Add(sums, sample, terms, 1 - trust);
        KeySums.Averages(fit.Sums).CopyTo(KeySums.Averages(sums));
        return sums;
    }

    // A key has too few samples for many terms, so the partition's slopes are tried as the prior mean.
    private RidgeFit FitDifference(KeyFit fit, List<(KeySample Sample, double[] Terms)> samples)
    {
        var names = history.Layouts[fit.Layout];
        var places = Array.ConvertAll(names, name => Array.IndexOf(_names, name));
        var rows = samples.ConvertAll(each =>
        {
            var limited = effects.Limit(each.Terms);
            var terms = places
                .Select((place, j) => place < 0 ? KeySums.Mean(fit.Sums, j) : limited[place])
                .ToArray();
            terms[1] = each.Sample.Score;
            return (Terms: terms, Value: each.Terms[1] - each.Sample.Score, Weight: 1.0);
        });

        var alone = RidgeFit.Of(rows, fit.Sums);
        if (ShiftOf(fit) is not { } shift)
            return alone;

        var prior = Array.ConvertAll(names, name => shift.Slopes.GetValueOrDefault(name));
        var rest = RidgeFit.Of(
            rows.ConvertAll(row => row with { Value = row.Value - Dot(prior, row.Terms) }),
            fit.Sums
        );
        return alone.Deviance < rest.Deviance
            ? alone
            : rest with
            {
                Weights = [.. prior.Zip(rest.Weights, (a, b) => a + b)],
            };
    }

    private CarriedSums ConvertByShift(KeyFit fit, double[]? row)
    {
        var shift = ShiftOf(fit) ?? new();
        var names = history.Layouts[fit.Layout];
        var difference = Array.ConvertAll(names, name => shift.Slopes.GetValueOrDefault(name));
        var values = row is null ? effects.Means : effects.Limit(row);
        var slopes = new double[_names.Length];
        foreach (var (name, slope) in shift.Slopes.Where(each => !names.Contains(each.Key)))
        {
            var place = Array.IndexOf(_names, name);
            difference[0] += slope * (place < 0 ? shift.Means[name] : values[place]);
            if (place >= 0)
                slopes[place] = slope;
        }

        var sums = Transform(fit, difference, shift.Kept, effects.Means);
        if (shift.Outcomes + MinShiftedWeight is { } maxWeight && sums[0] > maxWeight)
            KeySums.Fade(sums, maxWeight / sums[0]);
        KeySums.Averages(fit.Sums).CopyTo(KeySums.Averages(sums));
        return new(sums, slopes);
    }

    /// <summary>Computes T·G·Tᵀ and T·(kept·b − G·difference), where T maps the old terms to the new ones.</summary>
    /// <param name="constants">The values of the terms that the key does not have.</param>
    private double[] Transform(KeyFit fit, double[] difference, double kept, double[] constants)
    {
        var names = history.Layouts[fit.Layout];
        var map = new (int Term, double Factor)[_names.Length][];
        for (var j = 0; j < map.Length; j++)
            map[j] = Array.IndexOf(names, _names[j]) is >= 0 and var place
                ? [(place, 1)]
                : [(0, constants[j])];
        map[1] = [.. map[1], .. difference.Index()];

        var sums = KeySums.Create(_names.Length);
        var responses = sums.AsSpan(KeySums.Triangle(_names.Length));
        for (var j = 0; j < map.Length; j++)
        {
            foreach (var (term, factor) in map[j])
            {
                responses[j] += factor * kept * fit.Sums[KeySums.Triangle(names.Length) + term];
                for (var k = 0; k < names.Length; k++)
                    responses[j] -= factor * difference[k] * fit.Sums[KeySums.Cell(term, k)];
                for (var k = 0; k <= j; k++)
                {
                    foreach (var (other, otherFactor) in map[k])
                        sums[KeySums.Cell(j, k)] +=
                            factor * otherFactor * fit.Sums[KeySums.Cell(term, other)];
                }
            }
        }
        return sums;
    }

    private void Add(double[] sums, KeySample sample, double[] terms, double fraction) =>
        KeySums.Add(
            sums,
            effects.Limit(terms),
            fraction * sample.Weight,
            fraction * (sample.Moment - (sample.Weight * terms[1]))
        );
}
