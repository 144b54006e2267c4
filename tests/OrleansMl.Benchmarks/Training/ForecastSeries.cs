using System.Globalization;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Series that end at the same time. The last values of each are held out.</summary>
internal sealed class ForecastSeries(IReadOnlyList<double[]> series, int horizon)
{
    private const int Season = 24;
    private static readonly DateTime End = new(2020, 1, 5, 0, 0, 0, DateTimeKind.Utc);

    public int Horizon => horizon;

    public IReadOnlyList<double[]> Values => series;

    /// <summary>Moves a time by some steps.</summary>
    private Func<DateTime, int, DateTime> Step { get; init; } =
        (time, hours) => time.AddHours(hours);

    /// <summary>Reads a file without a header, which has the values of one series per line.</summary>
    public static ForecastSeries Read(
        string file,
        int horizon,
        Func<DateTime, int, DateTime> step
    ) =>
        new(
            [
                .. File.ReadLines(file)
                    .Select(line => Array.ConvertAll(line.Split(','), TablesBench.Number)),
            ],
            horizon
        )
        {
            Step = step,
        };

    /// <summary>Reads M4's files of training and test values, which have one series per line.</summary>
    public static ForecastSeries ReadM4(string train, string test)
    {
        return new(
            [.. Read(train).Zip(Read(test), (past, future) => past.Concat(future).ToArray())],
            Read(test).First().Length
        );

        static IEnumerable<double[]> Read(string file) =>
            File.ReadLines(file)
                .Skip(1)
                .Select(line =>
                    line.Replace("\"", "", StringComparison.Ordinal)
                        .Split(',', StringSplitOptions.RemoveEmptyEntries)[1..]
                )
                .Select(cells => Array.ConvertAll(cells, TablesBench.Number));
    }

    /// <summary>Generates series with a daily cycle and noise.</summary>
    public static ForecastSeries Generate(int count, int length, int horizon)
    {
        var random = new Random(1);
        return new(
            [
                .. Enumerable
                    .Range(0, count)
                    .Select(_ => One(10 + (90 * random.NextDouble()), random.Next(Season))),
            ],
            horizon
        );

        double[] One(double level, int phase) =>
            [
                .. Enumerable
                    .Range(phase, length + horizon)
                    .Select(hour =>
                        Math.Round(
                            level * (2 + Math.Sin(Math.Tau * hour / Season) + random.NextDouble()),
                            1
                        )
                    ),
            ];
    }

    /// <summary>Writes the observations, and the rows to forecast.</summary>
    public void Write(string past, string future)
    {
        using var observed = File.CreateText(past);
        using var wanted = File.CreateText(future);
        observed.WriteLine("id,t,y");
        wanted.WriteLine("id,t");
        foreach (var (id, values) in series.Index())
        {
            foreach (var (i, value) in values.Index())
            {
                var key = FormattableString.Invariant(
                    $"{id},{Step(End, i + 1 - values.Length):yyyy-MM-dd HH:mm}"
                );
                if (i < values.Length - horizon)
                    observed.WriteLine($"{key},{value.ToString(CultureInfo.InvariantCulture)}");
                else
                    wanted.WriteLine(key);
            }
        }
    }

    /// <summary>Returns the MASE of a CSV file whose third column has the forecasts, ordered by series and time.</summary>
    public double Score(string file) =>
        File.ReadLines(file)
            .Skip(1)
            .Select(line => TablesBench.Number(line.Split(',')[2]))
            .Chunk(horizon)
            .Zip(series, (forecasts, values) =>
                Error(forecasts, values[^horizon..]) / Error(values[Season..^horizon], values)
            )
            .Average();

    private static double Error(double[] one, double[] other) =>
        one.Zip(other, (a, b) => Math.Abs(a - b)).Average();
}
