using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using static System.FormattableString;

namespace OrleansMl.Engines.Torch.Tests.Backtests;

/// <summary>
/// A first table of half a year and a year of traffic without drift. The seed draws the kind of label, its rate, the model's signal, the
/// traffic, the delays and the report rate. A fault lasts three weeks.
/// </summary>
internal sealed class DrawnYear
{
    private const int FirstDays = 182;
    private const int Days = FirstDays + 364;
    private const int FaultDays = 21;

    // With fewer outcomes of the rarer class, sampling noise alone would move the mean by a tenth.
    private const int MinRareOutcomes = 450;

    private static readonly string[] Classes = ["low", "medium", "high"];

    private readonly Random _random;
    private readonly string _label;
    private readonly string _delays;
    private readonly double _rate;
    private readonly double _signal;
    private readonly double _reported;
    private readonly double _horizon;
    private readonly double _faultDay;
    private readonly Row[] _rows;

    /// <param name="fault">One of <see cref="Faults"/>, or null.</param>
    public DrawnYear(int seed, string? fault = null)
    {
        _random = new(seed);
        Fault = fault;
        _label = fault switch
        {
            null => Pick("binary", "binary", "normal", "skewed"),
            "inverted" => "binary",
            "exchanged" or "renamed" => "three",
            "mirrored" => "normal",
            _ => Pick("normal", "skewed"),
        };
        _rate = Pick(0.05, 0.1, 0.2, 0.5, 0.85);

        // Only a model that knows something can tell that labels are wrong.
        _signal = fault is null ? Pick(0, 0.5, 1, 2) : 2;
        _delays = Pick(
            "prompt",
            "fixed",
            "independent",
            "high first",
            "low first",
            "rising",
            "only positives"
        );
        if (_delays is "only positives" && (_label is not "binary" || fault is not null))
            _delays = "high first";
        _reported = _delays is "only positives"
            ? 1
            : Pick(1, 1, 0.85, fault is not null || (IsBinary && _rate < 0.2) ? 0.6 : 0.25);
        _horizon = Pick(2, 7, 14, 28);
        _faultDay = FirstDays + _random.Next(60, 250);

        var rows = Math.Max(
            fault is null ? Pick(2_000, 4_000) : 4_000 / _reported,
            _label is "binary" ? MinRareOutcomes / Math.Min(_rate, 1 - _rate) / _reported : 0
        );
        var traffic = Pick("steady", "growing", "workdays", "daily batches");
        _rows =
        [
            .. Enumerable.Range(0, (int)rows).Select(_ => DrawDay(traffic)).Order().Select(DrawRow),
        ];
        Description = Invariant(
            $"{_label}{(_label is "binary" ? Invariant($" {_rate}") : "")}, signal {_signal}, {_rows.Length} rows {traffic}, delays {_delays} {_horizon} d, reported {_reported}"
        );
    }

    public static IReadOnlyList<string> Faults { get; } =
    [
        "inverted",
        "exchanged",
        "renamed",
        "cents",
        "fifth",
        "negated",
        "mirrored",
        "placeholder",
        "input unit",
    ];

    public string? Fault { get; }

    public string Description { get; }

    public bool IsBinary => _label is "binary";

    public BacktestSettings Settings =>
        BacktestBench.Defaults with
        {
            Start = BacktestBench.TimeOf(FirstDays),
            Every = TimeSpan.FromDays(7),
            SkipsRetraining = true,
            Policy = _delays is "only positives"
                ? new() { DefaultOutcome = "false", WaitSeconds = (int)(_horizon * 86_400) }
                : new(),
        };

    /// <summary>Returns the outcome that a row had, whatever was reported.</summary>
    public double TruthOf(int row) => _rows[row].Truth;

    public bool IsFaulty(int row) =>
        Fault is not null && _rows[row].Day >= _faultDay && _rows[row].Day < _faultDay + FaultDays;

    /// <summary>Checks whether a row's reported label or inputs are wrong.</summary>
    public bool IsCorrupted(int row) =>
        IsFaulty(row)
        && _rows[row].KnownDay is not null
        && (Fault is "input unit" || LabelOf(row) != TruthOf(row));

    public MemoryDataset ToTable()
    {
        var table = new MemoryDataset(_rows.Length)
            .Date("t", row => BacktestBench.Day(_rows[row].Day))
            .Date("known", row => BacktestBench.Day(_rows[row].KnownDay))
            .Number("x", row =>
                (10 + _rows[row].X) * (IsFaulty(row) && Fault is "input unit" ? 1_000 : 1)
            )
            .Text("shop", row => Invariant($"shop {_rows[row].Shop}"));
        return _label switch
        {
            "binary" => table.Boolean("y", row =>
                double.IsNaN(LabelOf(row)) ? null : LabelOf(row) > 0
            ),
            "three" => table.Text("y", row =>
                double.IsNaN(LabelOf(row))
                    ? null
                    : Classes.ElementAtOrDefault((int)LabelOf(row)) ?? "top"
            ),
            _ => table.Number("y", LabelOf),
        };
    }

    private double LabelOf(int row)
    {
        var truth = _rows[row].KnownDay is null ? double.NaN : TruthOf(row);
        return (IsFaulty(row) && !double.IsNaN(truth) ? Fault : null) switch
        {
            "inverted" => 1 - truth,
            "exchanged" => truth < 2 ? 1 - truth : truth,
            "renamed" => truth < 2 ? truth : 3,
            "cents" => 100 * truth,
            "fifth" => truth / 5,
            "negated" => -truth,
            "mirrored" => 20 - truth,
            "placeholder" when row % 3 == 0 => -9_999,
            _ => truth,
        };
    }

    private double DrawDay(string traffic)
    {
        var part = _random.NextDouble();
        var day = Days * (traffic is "growing" ? Math.Pow(part, 0.8) : part);
        return traffic switch
        {
            "workdays" => (7 * Math.Floor(day / 7)) + (day % 7 * 5 / 7),
            "daily batches" => Math.Floor(day) + 0.25,
            _ => day,
        };
    }

    private Row DrawRow(double day)
    {
        var x = DrawNormal();
        var shop = _random.Next(4);
        var score = _signal * (x + (0.2 * (shop - 1.5)));
        var standard = (score + DrawNormal()) / Math.Sqrt(1 + (_signal * _signal));

        // The factor keeps the rate near the drawn one, whatever the signal.
        var logit =
            Math.Log(_rate / (1 - _rate)) * Math.Sqrt(1 + (Math.PI / 8 * _signal * _signal));
        var truth = _label switch
        {
            "binary" => _random.NextDouble() < Logits.Sigmoid(logit + score) ? 1 : 0,
            "three" => standard switch
            {
                < -0.5 => 0,
                < 0.5 => 1,
                _ => 2,
            },
            "normal" => 10 + (3 * standard),
            _ => Math.Exp(2 + (0.7 * standard)),
        };
        var rank = IsBinary ? truth : Logits.Sigmoid(1.7 * standard);
        double? delay = _delays switch
        {
            "prompt" => 0,
            "fixed" => _horizon,
            "independent" => _horizon * _random.NextDouble(),
            "high first" => rank > 0.7 || _random.Next(10) == 0 ? 0 : _horizon,
            "low first" => rank < 0.7 ? 0 : _horizon * _random.NextDouble(),
            "rising" => _horizon * (rank + _random.NextDouble()) / 2,
            _ => truth > 0 ? _horizon * _random.NextDouble() : null,
        };
        return new(day, _random.NextDouble() < _reported ? day + delay : null, x, shop, truth);
    }

    private double DrawNormal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(2 * Math.PI * _random.NextDouble());

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private sealed record Row(double Day, double? KnownDay, double X, int Shop, double Truth);
}
