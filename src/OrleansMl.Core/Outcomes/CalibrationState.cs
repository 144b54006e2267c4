using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes;

/// <summary>Keeps a model's intervals or probabilities calibrated on its recent outcomes.</summary>
public sealed record CalibrationState
{
    private const int RecentRows = 1_000;
    private const int MinRows = 10;
    private const int RowsPerRange = 200;
    private const int MaxRanges = 5;

    // A stored prediction is explained with its own calibration, so about as many stay as versions do.
    private const int KeptCalibrations = 128;

    // A calibration has an offset per class, so a model with many classes keeps fewer.
    private const int KeptOffsets = 1_000;

    // The fraction of a missed coverage that a batch of this many rows adds to the level (adaptive conformal inference).
    private const double LevelGain = 0.5;
    private const double RowsForFullGain = 500;
    private const double MinLevelShift = -0.25;

    // Beyond a level of 1, the intervals are wider than any recent error. A cap at 1 would forget the misses of a sudden change.
    private const double MaxLevel = 2;

    // Uncalibrated probabilities count like this many rows.
    private const double PriorRows = 20;

    /// <summary>The latest calibrations, oldest first. A late outcome is checked against the one that its prediction got.</summary>
    public IReadOnlyList<Calibration> Recent { get; init; } = [];

    /// <summary>The coverage for which the intervals were computed; null if there are none.</summary>
    public double? Interval { get; init; }

    /// <summary>What is added to that coverage, so that the errors' drift does not lower it in the long run.</summary>
    public double LevelShift { get; init; }

    public IReadOnlyList<double> Predicted { get; init; } = [];

    public IReadOnlyList<double> Actual { get; init; } = [];

    /// <summary>How many rows the calibrated probabilities rest on.</summary>
    public double Rows { get; init; }

    /// <summary>Returns the current calibration; null if there is none for these settings.</summary>
    public Calibration? Find(RetrainingPolicy policy) =>
        Recent is [.., var last]
        && (
            policy.Calibrate
                ? last.Offsets is not null
                : policy.Interval is not null && policy.Interval == Interval
        )
            ? last
            : null;

    /// <summary>Returns the state after further predictions with their outcomes, oldest first.</summary>
    public CalibrationState Add(
        RetrainingPolicy policy,
        IReadOnlyList<(LoggedPrediction Prediction, GroundTruth Truth)> rows,
        DateTimeOffset now
    )
    {
        var current = Find(policy) is null ? new CalibrationState() : this;
        if (rows.Count == 0)
            return current;
        if (policy.Interval is { } interval)
            return current.AddNumbers(interval, rows, now);
        return policy.Calibrate ? current.AddClasses(rows, now) : current;
    }

    private static IntervalRange FitRange((double Predicted, double Actual)[] rows, double level)
    {
        double[] errors = [.. rows.Select(row => row.Actual - row.Predicted).Order()];
        var outside = Math.Max(0, (int)Math.Round((1 - level) / 2 * (errors.Length + 1)) - 1);
        var scale = Math.Max(1, level);
        return new(
            rows[0].Predicted,
            scale * Math.Max(0, -errors[outside]),
            scale * Math.Max(0, errors[^(outside + 1)])
        );
    }

    private CalibrationState AddNumbers(
        double interval,
        IReadOnlyList<(LoggedPrediction Prediction, GroundTruth Truth)> rows,
        DateTimeOffset now
    )
    {
        var added = rows.Where(row =>
                row.Prediction.Value.Number is not null && row.Truth.AsNumber() is not null
            )
            .Select(row =>
                (
                    row.Prediction.At,
                    Predicted: row.Prediction.Value.Number!.Value,
                    Actual: row.Truth.AsNumber()!.Value
                )
            )
            .ToList();
        var shift = LevelShift;
        if (Recent.Count > 0 && added.Count > 0)
        {
            var covered = added.Count(row =>
                (Recent.LastOrDefault(each => each.At <= row.At) ?? Recent[0]).IntervalOf(
                    row.Predicted
                )
                    is var (lower, upper)
                && lower <= row.Actual
                && row.Actual <= upper
            );
            var gain = LevelGain * Math.Min(1, added.Count / RowsForFullGain);
            shift = Math.Clamp(
                shift + (gain * (interval - ((double)covered / added.Count))),
                MinLevelShift,
                MaxLevel - interval
            );
        }

        var recent = Predicted
            .Zip(Actual)
            .Concat(added.Select(row => (row.Predicted, row.Actual)))
            .TakeLast(RecentRows)
            .ToList();
        if (recent.Count < MinRows)
            return this;

        // Errors often grow with the prediction, so each range of predictions has its own interval.
        var ranges = Math.Clamp(recent.Count / RowsPerRange, 1, MaxRanges);
        var calibration = new Calibration
        {
            At = now,
            Ranges =
            [
                .. recent
                    .OrderBy(row => row.Item1)
                    .Chunk((recent.Count + ranges - 1) / ranges)
                    .Select(part => FitRange(part, interval + shift)),
            ],
            IsNonNegative = recent.TrueForAll(row => row.Item2 >= 0),
        };
        return this with
        {
            Recent = [.. Recent.TakeLast(KeptCalibrations - 1), calibration],
            Interval = interval,
            LevelShift = shift,
            Predicted = recent.ConvertAll(row => row.Item1),
            Actual = recent.ConvertAll(row => row.Item2),
        };
    }

    // The next version has already learned what one batch shows, so a batch moves the calibration only by its share of the recent rows.
    private CalibrationState AddClasses(
        IReadOnlyList<(LoggedPrediction Prediction, GroundTruth Truth)> rows,
        DateTimeOffset now
    )
    {
        var before = Recent.Count > 0 ? Recent[^1] : new Calibration();
        var fitted = ProbabilityScaling.Fit(
            [
                .. rows.TakeLast(RecentRows)
                    .Select(row => (row.Prediction.Value, row.Truth.AsText()!)),
            ],
            before
        );
        var count = Math.Min(rows.Count, RecentRows);
        var share = count / (count + Math.Max(Rows, PriorRows));
        var calibration = new Calibration
        {
            At = now,
            Slope = double.Lerp(before.Slope, fitted.Slope, share),
            Offsets = fitted.Offsets!.ToDictionary(
                each => each.Key,
                each =>
                    double.Lerp(before.Offsets?.GetValueOrDefault(each.Key) ?? 0, each.Value, share)
            ),
        };
        var earlier = Math.Min(
            KeptCalibrations - 1,
            KeptOffsets / Math.Max(1, calibration.Offsets.Count)
        );
        return new CalibrationState
        {
            Recent = [.. Recent.TakeLast(earlier), calibration],
            Rows = Math.Min(Rows + count, RecentRows),
        };
    }
}
