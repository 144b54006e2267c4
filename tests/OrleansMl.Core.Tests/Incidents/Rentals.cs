using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Tests.Incidents;

/// <summary>The hourly inputs of a model of bike rentals, whose weather follows the seasons, the time of day and passing fronts.</summary>
internal static class Rentals
{
    public const int Hour = 0;
    public const int WorkingDay = 1;
    public const int Temperature = 3;
    public const int Humidity = 4;
    public const int Weather = 5;

    private const int HistoryRows = 365 * 24;
    private const int WindowRows = 14 * 24;
    private const int Windows = 12;

    public static IReadOnlyList<SampledColumn> Columns { get; } =
    [
        new("hour"),
        new("workingday"),
        new("month"),
        new("temp"),
        new("hum"),
        new("weather") { Categories = ["clear", "mist", "rain"] },
    ];

    private static readonly double[][] Values = Draw(HistoryRows + (Windows * WindowRows));

    /// <summary>A detector that knows the first year.</summary>
    public static IncidentDetector Detector { get; } =
        new(Columns, Values.Select(column => column[..HistoryRows]));

    /// <summary>Returns two weeks of the second year, by column.</summary>
    public static double[][] Window(int number) =>
        Array.ConvertAll(Values, column =>
            column.AsSpan(HistoryRows + (number * WindowRows), WindowRows).ToArray()
        );

    private static double[][] Draw(int rows)
    {
        var random = new Random(1);
        var clouds = DrawFronts(random, rows);
        var warmth = DrawFronts(random, rows);
        return
        [
            Column(row => TimeOf(row).Hour),
            Column(row => TimeOf(row).DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday ? 0 : 1),
            Column(row => TimeOf(row).Month),
            Column(row =>
                Math.Round(15 - (10 * Winter(row)) + (3 * Daylight(row)) + (2.5 * warmth[row]), 1)
            ),
            Column(row =>
                Math.Round(
                    Math.Clamp(
                        62 - (12 * Daylight(row)) + (10 * clouds[row]) + (5 * Normal(random)),
                        5,
                        100
                    )
                )
            ),
            Column(row =>
                (clouds[row] + (0.7 * Normal(random))) switch
                {
                    < 0.4 => 0,
                    < 1.4 => 1,
                    _ => 2,
                }
            ),
        ];

        double[] Column(Func<int, double> value) => [.. Enumerable.Range(0, rows).Select(value)];

        static DateTime TimeOf(int row) =>
            new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddHours(row);

        static double Daylight(int row) => Math.Cos((TimeOf(row).Hour - 15) * Math.Tau / 24);

        static double Winter(int row) => Math.Cos(TimeOf(row).DayOfYear * Math.Tau / 365);
    }

    /// <summary>Draws noise with a variance of 1 that changes within about three days.</summary>
    private static double[] DrawFronts(Random random, int rows)
    {
        const double Persistence = 1 - (2.0 / 73);
        var values = new double[rows];
        for (var row = 1; row < rows; row++)
            values[row] =
                (Persistence * values[row - 1])
                + (Math.Sqrt(1 - (Persistence * Persistence)) * Normal(random));
        return values;
    }

    private static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
        * Math.Cos(Math.Tau * random.NextDouble());
}
