using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Outcomes;

/// <summary>Batches of predictions of a fixed, correct model at uneven ticks, whose outcomes are reported by a rule.</summary>
/// <param name="dueAfter">Gets a label (1 or 0 for a class), and returns after how many ticks it is reported; null for never.</param>
internal sealed class DelayedTraffic(
    int seed,
    bool isClassifier,
    Func<double, Random, int?> dueAfter
)
{
    private readonly Random _random = new(seed);
    private readonly List<(OutcomeCase Case, double Truth, int? Due)> _rows = [];
    private int _tick;

    public DateTimeOffset Now { get; private set; } = DateTimeOffset.UnixEpoch.AddYears(50);

    public TimeSpan TickLength { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>A tick is up to this factor longer or shorter than the usual one.</summary>
    public double Unevenness { get; init; } = 2;

    public DelaySettings Settings { get; init; } =
        new(isClassifier, TimeSpan.FromDays(60), null) { Labels = new(1, 60) };

    /// <summary>How strongly the input determines the label.</summary>
    public double Signal { get; init; } = 1;

    /// <summary>How far the labels have moved from the model, as a logit or a logarithm.</summary>
    public double Drift { get; set; }

    /// <summary>Changes a label before it is reported.</summary>
    public Func<double, double> Fault { get; set; } = label => label;

    public OutcomeDelays? Delays { get; set; }

    public int CountYoung => _rows.Count(row => row.Case.PredictedAt >= Delays!.MatureBefore);

    public double TrueMean => _rows.Average(row => row.Truth);

    public double ArrivedMean =>
        _rows.Where(row => row.Case.Label is not null).Average(row => row.Truth);

    /// <summary>Returns the true mean of the latest predictions, and the mean of the labels and weights that they would be learned with.</summary>
    public (double True, double Learned) FindMeans(int rows = int.MaxValue)
    {
        var latest = _rows.TakeLast(rows).ToList();
        var labels = latest.SelectMany(row => Learn(row.Case)).ToList();
        return (
            latest.Average(row => row.Truth),
            labels.Sum(each =>
                each.Weight * (each.Label.Number ?? (each.Label.Label == "yes" ? 1 : 0))
            ) / labels.Sum(each => each.Weight)
        );
    }

    /// <summary>Predicts a batch, reports what is due, and estimates the delays as a cycle does.</summary>
    public OutcomeDelays Tick(int rows)
    {
        for (var row = 0; row < rows; row++)
        {
            var (served, truth) = Draw();
            _rows.Add((new(Now, null, null, served), truth, _tick + dueAfter(truth, _random)));
        }

        for (var row = 0; row < _rows.Count; row++)
        {
            var (each, truth, due) = _rows[row];
            if (due == _tick)
                _rows[row] = (
                    each with
                    {
                        KnownAt = Now + (TickLength / 30),
                        Label = Spell(Fault(truth)),
                    },
                    truth,
                    due
                );
        }

        var length = TickLength * Math.Pow(Unevenness, (2 * _random.NextDouble()) - 1);
        Delays = OutcomeDelays.Estimate(
            _rows.ConvertAll(row => row.Case),
            Now + (length / 3),
            Settings,
            Delays
        );
        Now += length;
        _tick++;
        return Delays;
    }

    /// <summary>Returns the cases as the rows of a table.</summary>
    public List<OutcomeCase> ToTable(bool hasArrivalTimes) =>
        _rows.ConvertAll(row =>
            row.Case with
            {
                Served = null,
                KnownAt = hasArrivalTimes ? row.Case.KnownAt : null,
            }
        );

    private IEnumerable<WeightedLabel> Learn(OutcomeCase each) =>
        (each.Label, IsMature: each.PredictedAt < Delays!.MatureBefore) switch
        {
            ({ } label, true) => [new(label, Delays.WeightOf(label, each.PredictedAt))],
            ({ } label, false) => [new(label, 1)],
            (null, true) => Settings.DefaultOutcome is { } silence
                ? [new(new(silence, null), 1)]
                : [],
            (null, false) => Delays.Imply(each.Served!, each.PredictedAt),
        };

    private GroundTruth Spell(double label) =>
        isClassifier ? new(label > 0 ? "yes" : "no", null) : new(null, label);

    private (PredictedValue Served, double Truth) Draw()
    {
        var x = Signal * Normal();
        if (!isClassifier)
            return (
                new() { Number = Math.Exp(2.125 + (0.3 * x)) },
                Math.Exp(2 + Drift + (0.3 * x) + (0.5 * Normal()))
            );

        var yes = 1 / (1 + Math.Exp(1.6 - x));
        return (
            new()
            {
                Label = yes > 0.5 ? "yes" : "no",
                Probabilities = new Dictionary<string, double> { ["yes"] = yes, ["no"] = 1 - yes },
            },
            _random.NextDouble() < 1 / (1 + Math.Exp(1.6 - x - Drift)) ? 1 : 0
        );
    }

    private double Normal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(2 * Math.PI * _random.NextDouble());
}
