using Microsoft.EntityFrameworkCore;

namespace Shop;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    private static readonly string[] Zips = ["01067", "10115", "20095", "80331"];
    private static readonly string[] Departments = ["book", "game", "tool"];
    private static readonly DateTime Opening = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Purchase> Purchases => Set<Purchase>();

    /// <summary>Fills an empty database with generated orders and purchases.</summary>
    public async Task SeedAsync()
    {
        if (!await Database.EnsureCreatedAsync())
            return;

        var random = new Random(1);
        for (var id = 1; id <= 1_000; id++)
        {
            var order = new Order
            {
                Id = id,
                Carrier = (Carrier)random.Next(3),
                Zip = Zips[random.Next(Zips.Length)],
                WeightKg = random.Next(1, 200) / 10m,
                DistanceKm = random.Next(5, 800),
                Express = random.Next(4) == 0,
                OrderedAt = Opening.AddHours(random.Next(8_000)),
            };
            var delay =
                order.DistanceKm
                + (order.Carrier is Carrier.Ant ? 200 : 0)
                - (order.Express ? 150 : 0);
            Orders.Add(order with { Late = delay + random.Next(-150, 150) > 500 });
        }

        // Each customer buys in one department.
        for (var customer = 0; customer < 300; customer++)
        {
            foreach (var item in Enumerable.Range(0, 30).OrderBy(_ => random.Next()).Take(8))
            {
                var sku = $"{Departments[customer % Departments.Length]}-{item}";
                Purchases.Add(
                    new($"customer-{customer}", sku, Opening.AddHours(random.Next(8_000)))
                );
            }
        }

        await SaveChangesAsync();
    }
}
