namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Writes synthetic stand-ins for the files of examples/projects/prepare.R.</summary>
internal sealed class TutorialTables(string folder)
{
    private const int HoursPerMonth = 720;

    private readonly Random _random = new(1);

    public void Write()
    {
        var visibility = Enumerable
            .Range(0, 4 * HoursPerMonth)
            .Select(_ => _random.Next(11))
            .ToArray();
        Save(
            "weather.csv",
            "origin,visib,time_hour",
            visibility.Select((miles, hour) => $"EWR,{miles},{Time(hour)}")
        );
        // Flights have 20 tail numbers: as in the public data, some planes are unknown.
        Save(
            "planes.csv",
            "tailnum,year,seats,engines",
            Enumerable.Range(0, 17).Select(i => $"N{i},{1990 + i},{50 + 10 * i},{2 + i % 2}")
        );

        Directory.CreateDirectory(Path.Combine(folder, "months"));
        SaveFlights("flights.csv", 0, 1, visibility);
        SaveFlights("flights-later.csv", 1, 1, visibility);
        SaveFlights("months/2013-11.csv", 1, 1, visibility);
        SaveFlights("months/2013-12.csv", 2, 1, visibility);
        SaveFlights("kilometres.csv", 3, 1.609344, visibility);

        Save("visits.csv", "patient,bili,died", Enumerable.Range(0, 400).Select(Visit));
        Save("visits-later.csv", "patient,bili,died", Enumerable.Range(400, 100).Select(Visit));
        Save(
            "samples.csv",
            "age,follow_up_days,died",
            Enumerable.Range(0, 1_000).Select(_ => Sample())
        );
        Save(
            "samples-later.csv",
            "age,follow_up_days,died",
            Enumerable.Range(0, 300).Select(_ => Sample())
        );
    }

    private static string Time(int hour) => $"{new DateTime(2013, 1, 1).AddHours(hour):s}Z";

    private void SaveFlights(string name, int month, double unit, int[] visibility) =>
        Save(
            name,
            "time_hour,tailnum,origin,distance,late",
            Enumerable
                .Range(month * HoursPerMonth, HoursPerMonth)
                .Select(hour =>
                    $"{Time(hour)},N{_random.Next(20)},EWR,{(int)(_random.Next(200, 2_500) * unit)},{Label(visibility[hour] < 4 ? 0.7 : 0.2)}"
                )
        );

    private string Visit(int row)
    {
        var bilirubin = _random.Next(1, 20);
        return $"{row / 5},{bilirubin},{Label(bilirubin / 30.0)}";
    }

    private string Sample()
    {
        var age = _random.Next(50, 100);
        var died = Label(age > 80 ? 0.15 : 0.02);
        return $"{age},{(died == "yes" ? _random.Next(730) : _random.Next(730, 5_000))},{died}";
    }

    private string Label(double probability) => _random.NextDouble() < probability ? "yes" : "no";

    private void Save(string name, string header, IEnumerable<string> rows) =>
        File.WriteAllLines(Path.Combine(folder, name), rows.Prepend(header));
}
