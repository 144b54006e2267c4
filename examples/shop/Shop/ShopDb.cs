using Microsoft.EntityFrameworkCore;

namespace Shop;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    private static readonly string[] Departments = ["book", "game", "tool"];

    public DbSet<Purchase> Purchases => Set<Purchase>();

    /// <summary>Fills an empty database with generated purchases.</summary>
    public async Task SeedAsync()
    {
        if (!await Database.EnsureCreatedAsync())
            return;

        var random = new Random(1);

        // Each customer buys in one department.
        for (var customer = 0; customer < 300; customer++)
        {
            foreach (var item in Enumerable.Range(0, 30).OrderBy(_ => random.Next()).Take(8))
            {
                var sku = $"{Departments[customer % Departments.Length]}-{item}";
                var boughtAt = SampleOrders.Opening.AddHours(random.Next(8_000));
                Purchases.Add(new($"customer-{customer}", sku, boughtAt));
            }
        }

        await SaveChangesAsync();
    }
}
