using System.Globalization;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The dataset <c>mix</c>, in two versions, an image and a text encoder, and three feature views: daily weather, a static table, and a window over the dataset itself.</summary>
internal sealed class MixTables
{
    private const int Days = 120;
    private const int DaysInFirstVersion = 90;
    private static readonly string[] Cities = ["oslo", "bern", "riga", "kyiv"];

    private readonly List<string> _weather = ["city,day,rain"];
    private readonly HashSet<Dictionary<string, string>> _withoutFeatures = [];
    private readonly List<Dictionary<string, string>> _rows = [];

    public MixTables()
    {
        var random = new Random(7);
        for (var day = 0; day < Days; day++)
        {
            foreach (var city in Cities)
                AddDay(day, city, random);
        }
    }

    /// <summary>The rows of version 1.</summary>
    public IReadOnlyList<Dictionary<string, string>> First =>
        _rows[..(DaysInFirstVersion * Cities.Length)];

    /// <summary>The rows that version 2 adds; all are training rows, so that both versions have the same test split.</summary>
    public IReadOnlyList<Dictionary<string, string>> Appended => _rows[First.Count..];

    /// <summary>The test split.</summary>
    public IReadOnlyList<Dictionary<string, string>> Test =>
        [.. First.Where(row => row["part"] == "test")];

    /// <summary>Formats rows as CSV.</summary>
    public static string Csv(
        IReadOnlyList<Dictionary<string, string>> rows,
        IEnumerable<string> columns
    ) =>
        string.Join(
            '\n',
            rows.Select(row => string.Join(',', columns.Select(column => row[column])))
                .Prepend(string.Join(',', columns))
        ) + '\n';

    /// <summary>Counts the rows that lack a value of some feature.</summary>
    public int CountWithoutFeatures(IEnumerable<Dictionary<string, string>> rows) =>
        rows.Count(_withoutFeatures.Contains);

    /// <summary>Imports the tables and publishes the views.</summary>
    public async Task CreateAsync(CombinationSession session)
    {
        await CreatePhotosAndEncodersAsync(session);

        var columns = _rows[0].Keys;
        await session.RunAsync(
            "dataset",
            "import",
            "mix",
            await session.WriteAsync(Csv(First, columns), "csv"),
            "--split-by",
            "part",
            "--column",
            "photo=image"
        );
        await session.RunAsync(
            "dataset",
            "append",
            "mix",
            await session.WriteAsync(Csv(Appended, columns), "csv")
        );
        await session.RunAsync(
            "dataset",
            "import",
            "mix-weather",
            await session.WriteAsync(string.Join('\n', _weather), "csv")
        );
        await session.RunAsync(
            "dataset",
            "import",
            "mix-cities",
            await session.WriteAsync("city,coast\noslo,sea\nbern,inland\nriga,sea\n", "csv")
        );

        foreach (
            var (view, document) in new[]
            {
                ("mix-weather", "{ dataset: mix-weather, keys: [city], time: day, ttl: 20h }"),
                ("mix-cities", "{ dataset: mix-cities, keys: [city] }"),
                (
                    "mix-recent",
                    "{ dataset: mix, keys: [city], time: at, features: [{ name: recent_fare, value: fare, aggregation: mean, window: 3d }] }"
                ),
            }
        )
        {
            await session.RunAsync(
                "feature-view",
                "create",
                view,
                await session.WriteAsync(document, "yaml")
            );
            await session.RunAsync("feature-view", "publish", view);
        }
    }

    private async Task CreatePhotosAndEncodersAsync(CombinationSession session)
    {
        foreach (var (index, row) in _rows.Index())
        {
            var color = row["note"].StartsWith("urgent", StringComparison.Ordinal) ? 0 : 1;
            await File.WriteAllBytesAsync(
                session.Scratch(row["photo"]),
                RandomEncoders.Photo(color, index),
                CombinationSession.Token
            );
        }

        var vision = RandomEncoders.WriteImageEncoder(session.Scratch("vision.onnx"));
        await session.RunAsync("model", "import", "mix-vision", vision);
        var language = RandomEncoders.WriteTextEncoder(session.Scratch("language.onnx"));
        await session.RunAsync("model", "import", "mix-language", language);
    }

    private void AddDay(int day, string city, Random random)
    {
        var date = new DateTime(2024, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddDays(day);
        var (km, weight, rain) = (random.Next(1, 100), random.Next(1, 10), random.Next(2));
        var isUrgent = random.Next(2) == 0;
        var hasWeather = random.Next(8) > 0;
        if (hasWeather)
            _weather.Add($"{city},{date:yyyy-MM-dd},{rain}");

        var row = new Dictionary<string, string>
        {
            ["at"] = date.AddHours(random.Next(6, 18))
                .ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture),
            ["city"] = city,
            ["km"] = $"{km}",
            ["вес"] = $"{weight}",
            ["длина"] = $"{random.Next(1, 10)}",
            ["note"] =
                $"{(isUrgent ? "urgent" : "ordinary")} parcel for {Cities[random.Next(Cities.Length)]}",
            ["sticker"] = RandomEncoders.Sentence(isUrgent ? 0 : 1, _rows.Count),
            ["photo"] = $"parcel-{_rows.Count}.png",
            ["email"] = $"customer{_rows.Count}@example.com",
            ["fare"] = $"{km + (3 * weight) + random.Next(10)}",
            ["late"] = Noisy(km + (5 * weight) > 75),
            ["wet"] = Noisy(rain == 1),
            ["rushed"] = Noisy(isUrgent),
            ["part"] = PartOf(day),
        };
        _rows.Add(row);

        // The static table lacks one city, and the first day has no earlier fare.
        if (!hasWeather || city == "kyiv" || day == 0)
            _withoutFeatures.Add(row);

        // Some wrong labels keep the probabilities away from 0 and 1, where log loss is clipped.
        string Noisy(bool label) => label != (random.Next(15) == 0) ? "true" : "false";
    }

    private static string PartOf(int day) =>
        (day < DaysInFirstVersion, day % 9) switch
        {
            (true, 4) => "test",
            (true, 8) => "validation",
            _ => "train",
        };
}
