namespace Shop;

/// <summary>Stands in for the shop's customers. A day has the same orders at every call.</summary>
public static class SampleOrders
{
    public static readonly DateTime Opening = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private const int PerDay = 50;

    private static readonly string[] Zips = ["01067", "10115", "20095", "80331"];

    public static IEnumerable<Order> OfDay(int day)
    {
        var random = new Random(day);
        for (var number = 0; number < PerDay; number++)
        {
            var order = new Order
            {
                Id = (day * PerDay) + number,
                Carrier = (Carrier)random.Next(3),
                Zip = Zips[random.Next(Zips.Length)],
                WeightKg = random.Next(1, 200) / 10m,
                DistanceKm = random.Next(5, 800),
                Express = random.Next(4) == 0,
                OrderedAt = Opening.AddDays(day + ((double)number / PerDay)),
            };
            var delay =
                order.DistanceKm
                + (order.Carrier is Carrier.Ant ? 200 : 0)
                - (order.Express ? 150 : 0);
            yield return order with { Late = delay + random.Next(-150, 150) > 500 };
        }
    }
}
