using OrleansMl.Client.Typed.Forecasts;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Recommendations and forecasts. Their state is the number of users and of series.</summary>
internal static class TaskOperations
{
    private const int Rooms = 500;
    private const int Days = 300;
    private const int Horizon = 14;

    public static async Task<Operation[]> RecommendAsync(MatrixSilo silo)
    {
        const string Model = "rooms";
        var random = new Random(5);
        await silo.Ml.TrainRecommenderAsync(
            silo.DrawState()
                .SelectMany(rows => rows)
                .Select(row => new Visit(row.Guest, $"room-{random.Next(Rooms)}", row.Booked)),
            visit => visit.Guest,
            visit => visit.Room,
            Model,
            new() { Time = visit => visit.Time, Topic = "visits" }
        );
        return
        [
            new(
                "recommend",
                Operation.One,
                [
                    .. silo.Callers.Typed(ml =>
                    {
                        var recommender = ml.Recommender<string, string>(Model);
                        return rows => recommender.RecommendAsync(rows[0].Guest);
                    }),
                    silo.Callers.Python($"client.recommend('{Model}', row['Guest'])"),
                    silo.Callers.Oml(rows => ["recommend", Model, "--user", rows[0].Guest]),
                ]
            )
            {
                After = () => PredictionOperations.FlushAsync(silo),
            },
        ];
    }

    public static async Task<Operation[]> ForecastAsync(MatrixSilo silo)
    {
        const string Model = "arrivals";
        var random = new Random(5);
        var today = TimeProvider.System.GetUtcNow().UtcDateTime.Date;
        var hotels = Math.Max(2, silo.State / Days);
        await silo.Ml.TrainForecasterAsync(
            from hotel in Enumerable.Range(0, hotels)
            from day in Enumerable.Range(1, Days)
            select new Arrivals(
                $"hotel-{hotel}",
                today.AddDays(day - Days),
                20 + (hotel % 9) + (day % 7 * 3) + random.Next(8)
            ),
            day => day.Guests,
            Model,
            new ForecastOptions<Arrivals>
            {
                Time = day => day.Day,
                Series = [day => day.Hotel],
                Horizon = Horizon,
            }
        );
        return
        [
            new(
                "forecast",
                [1, Horizon],
                [
                    .. silo.Callers.Typed(
                        ml =>
                        {
                            var forecaster = ml.Forecaster<Arrivals>(Model);
                            return rows => forecaster.ForecastAsync(ToDays(rows));
                        },
                        withGrpc: true
                    ),
                    silo.Callers.Python($"client.predict('{Model}', rows)", ToCsv),
                    silo.Callers.Oml(rows => ["predict", Model, "--file", silo.Write(ToCsv(rows))]),
                ]
            )
            {
                After = () => PredictionOperations.FlushAsync(silo),
            },
        ];

        Arrivals[] ToDays(Booking[] rows)
        {
            var hotel = $"hotel-{random.Next(hotels)}";
            return [.. rows.Select((_, day) => new Arrivals(hotel, today.AddDays(day + 1), 0))];
        }

        IEnumerable<string> ToCsv(Booking[] rows) =>
            ["Hotel,Day", .. ToDays(rows).Select(day => $"{day.Hotel},{day.Day:s}")];
    }

    private sealed record Visit(string Guest, string Room, DateTime Time);

    private sealed record Arrivals(string Hotel, DateTime Day, double Guests);
}
