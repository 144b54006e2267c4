namespace OrleansMl.HostApp;

/// <summary>Has what cultures and time zones treat differently: decimals, negative numbers, the letter I and times.</summary>
internal sealed record Trip(
    int Id,
    double Km,
    decimal Toll,
    int Zone,
    string Vehicle,
    DateTime Start,
    DateTimeOffset Booked,
    double Fare
)
{
    private static readonly string[] Vehicles = ["TAXI", "minibus", "Işık", "Öko", "zug"];

    public static IEnumerable<Trip> Draw(int count, int seed)
    {
        var random = new Random(seed);
        for (var id = 0; id < count; id++)
        {
            var km = Math.Round(20 * random.NextDouble(), 2);
            var toll = random.Next(300) / 100m;
            var zone = random.Next(-2, 3);
            var vehicle = random.Next(Vehicles.Length);
            var start = new DateTime(2026, 3, 1).AddMinutes(random.Next(60 * 24 * 60));
            var booked = new DateTimeOffset(start, TimeSpan.FromHours(2));
            var fare = (2 * km) + (double)toll + zone + vehicle - 15 + random.NextDouble();
            yield return new(
                id,
                km,
                toll,
                zone,
                Vehicles[vehicle],
                start,
                booked,
                Math.Round(fare, 2)
            );
        }
    }
}
