using OrleansMl.Core.Incidents;
using OrleansMl.Core.Incidents.Rules;
using static OrleansMl.Core.Incidents.IncidentCause;
using Source = System.Func<System.Random, int, double>;

namespace OrleansMl.Core.Tests.Incidents;

/// <summary>For each rule, faults that it finds, and sound data that resembles them.</summary>
internal static class ColumnRuleCases
{
    private static readonly SampledColumn Amount = new("amount");
    private static readonly SampledColumn Temperature = new("temperature");
    private static readonly SampledColumn Color = new("color")
    {
        Categories = ["red", "green", "blue"],
    };

    private static readonly Source Usual = Uniform(100, 200);
    private static readonly Source Colors = (random, _) => random.Next(3);
    private static readonly Source Steps = (random, _) => 10 * random.Next(10, 20);
    private static readonly Source Celsius = Uniform(15, 25);

    /// <summary>Rises slowly from about 1,000 to 1,100.</summary>
    private static readonly Source Trend = (random, row) =>
        1_000 + (100.0 * row / ColumnRuleCase.HistoryRows) + (10 * random.NextDouble());

    public static IReadOnlyList<ColumnRuleCase> All { get; } =
    [
        Of<MissingValuesRule>("a third is missing", Amount, Usual, Mix(Usual, 0.33, double.NaN))
            .Finds(MissingValues, "is missing in"),
        Of<MissingValuesRule>(
                "all is missing",
                Amount,
                Mix(Usual, 0.4, double.NaN),
                Always(double.NaN)
            )
            .Finds(MissingValues, "100%"),
        Of<MissingValuesRule>("a few are missing", Amount, Usual, Mix(Usual, 0.05, double.NaN)),
        Of<MissingValuesRule>(
            "as many as ever are missing",
            Amount,
            Mix(Usual, 0.33, double.NaN),
            Mix(Usual, 0.33, double.NaN)
        ),
        Of<PlaceholderRule>("a conventional code occurs once", Amount, Usual, (random, row) =>
                row == 0 ? -999 : Usual(random, row)
            )
            .Finds(Placeholder, "contains -999"),
        Of<PlaceholderRule>("an absurd value repeats", Amount, Usual, Mix(Usual, 0.05, 77_777))
            .Finds(Placeholder, "contains 77777"),
        Of<PlaceholderRule>("an outlier occurs once", Amount, Usual, (random, row) =>
            row == 0 ? 77_777 : Usual(random, row)
        ),
        Of<PlaceholderRule>(
            "a code lies among negative values",
            Amount,
            Uniform(-200, 200),
            Mix(Uniform(-200, 200), 0.02, -99)
        ),
        Of<RespelledCategoriesRule>(
                "the case has changed",
                Color,
                Colors,
                Mix(Colors, 0.2, Color.Respelled)
            )
            .Finds(RenamedCategories, "another spelling"),
        Of<RespelledCategoriesRule>(
            "a few have a typo",
            Color,
            Colors,
            Mix(Colors, 0.01, Color.Respelled)
        ),
        Of<RenamedCategoriesRule>("one has a new name", Color, Colors, (random, _) =>
                random.Next(3) is < 2 and var code ? code : Color.Unknown
            )
            .Finds(RenamedCategories, "'blue' no longer occurs"),
        Of<RenamedCategoriesRule>(
            "one is gone without a successor",
            Color,
            Mix((random, _) => random.Next(2), 0.1, 2),
            (random, _) => random.Next(2)
        ),
        Of<NewCategoriesRule>("unknown ones surge", Color, Colors, Mix(Colors, 0.3, Color.Unknown))
            .Finds(NewCategories, "unknown or rare"),
        Of<NewCategoriesRule>(
            "unknown ones are as frequent as rare ones were",
            Color,
            Mix(Colors, 0.3, Color.Rare),
            Mix(Colors, 0.3, Color.Unknown)
        ),
        Of<ConstantRule>("a number is stuck", Amount, Usual, Always(150))
            .Finds(Stuck, "is 150 in every row"),
        Of<ConstantRule>("a category is stuck", Color, Colors, Always(1))
            .Finds(Stuck, "is 'green' in every row"),
        Of<ConstantRule>(
            "a slow value changes between blocks",
            Amount,
            Usual,
            Always(150),
            Always(500)
        ),
        Of<ConstantRule>("a flag is rarely set", Amount, Mix(Always(0), 0.005, 1), Always(0)),
        Of<UnitFactorRule>("cents replace dollars", Amount, Usual, Uniform(10_000, 20_000))
            .Finds(IncidentCause.UnitChange, "100 times"),
        Of<UnitFactorRule>(
            "a temperature was near its zero before",
            Temperature,
            (random, row) => (row < 1_000 ? 1 : 10) * (1 + random.NextDouble()),
            Uniform(1, 2)
        ),
        Of<TemperatureScaleRule>(
                "Fahrenheit replaces Celsius",
                Temperature,
                Celsius,
                Uniform(59, 77)
            )
            .Finds(IncidentCause.UnitChange, "Fahrenheit"),
        Of<TemperatureScaleRule>(
            "a season returns",
            Temperature,
            (random, row) => (row < 1_000 ? 68 : 20) + random.NextDouble(),
            Uniform(68, 69)
        ),
        Of<MixedUnitsRule>("some sources send cents", Amount, Usual, (random, row) =>
                Usual(random, row) * (row % 5 == 0 ? 100 : 1)
            )
            .Finds(IncidentCause.UnitChange, "more than 10 times the previous maximum"),
        Of<MixedUnitsRule>("one amount is huge", Amount, Usual, (random, row) =>
            Usual(random, row) * (row == 0 ? 100 : 1)
        ),
        Of<OffGridRule>("fixed steps are rescaled a little", Amount, Steps, (random, row) =>
                1.093 * Steps(random, row)
            )
            .Finds(IncidentCause.UnitChange, "values that never occurred"),
        Of<OffGridRule>("the resolution has become finer", Amount, Steps, Uniform(95, 195)),
        Of<ZerosRule>("zeros replace missing values", Amount, Usual, Mix(Usual, 0.3, 0))
            .Finds(Zeros, "is 0 in"),
        Of<ZerosRule>(
            "zeros are as frequent as ever",
            Amount,
            Mix(Usual, 0.3, 0),
            Mix(Usual, 0.3, 0)
        ),
        Of<FewValuesRule>("a source is rarely refreshed", Amount, Usual, Usual, Steps)
            .Finds(Stuck, "only 10 different values"),
        Of<FewValuesRule>("live values have always been rounded", Amount, Usual, Steps, Steps),
        Of<OutOfRangeRule>("a fifth exceeds the range", Amount, Usual, (random, row) =>
                Usual(random, row) + (row % 5 == 0 ? 150 : 0)
            )
            .Finds(Jump, "well outside its earlier range"),
        Of<OutOfRangeRule>(
            "a counter has risen",
            Amount,
            (_, row) => 100_000 + row,
            (_, row) => 110_000 + row
        ),
        Of<OutOfRangeRule>("a trend continues", Amount, Trend, Uniform(1_100, 1_120)),
        Of<JumpRule>("a number moves within its range", Amount, Usual, Usual, Uniform(170, 200))
            .Finds(Jump, "faster than ever before"),
        Of<JumpRule>("one category takes over", Color, Colors, Colors, Mix(Colors, 0.7, 0))
            .Finds(Jump, "'red' went from"),
        Of<JumpRule>(
            "the first block may come long after the history",
            Amount,
            Usual,
            Uniform(170, 200)
        ),
        Of<JumpRule>(
            "an earlier regime returns",
            Amount,
            Trend,
            Uniform(1_095, 1_110),
            Uniform(1_000, 1_020)
        ),
        Of<LastingFaultRule>(
                "faulty values drift into the range",
                Amount,
                Trend,
                Uniform(1_095, 1_110),
                Uniform(975, 990),
                Uniform(984, 999),
                Uniform(993, 1_008),
                Uniform(1_001, 1_016)
            )
            .Finds(Jump, "has not returned"),
        Of<LastingFaultRule>(
            "the fault is repaired",
            Amount,
            Trend,
            Uniform(1_095, 1_110),
            Uniform(975, 990),
            Uniform(1_095, 1_110)
        ),
    ];

    private static ColumnRuleCase Of<TRule>(
        string title,
        SampledColumn column,
        Source history,
        params Source[] blocks
    ) => new(typeof(TRule), title, column, history, blocks);

    private static Source Uniform(double low, double high) =>
        (random, _) => low + ((high - low) * random.NextDouble());

    private static Source Always(double value) => (_, _) => value;

    private static Source Mix(Source source, double fraction, double value) =>
        (random, row) => random.NextDouble() < fraction ? value : source(random, row);
}
