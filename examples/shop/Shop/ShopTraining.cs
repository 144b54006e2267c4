using Microsoft.EntityFrameworkCore;
using OrleansMl.Client.Typed;

namespace Shop;

/// <summary>Safe on every silo at every start: unchanged orders train nothing, and a worse version does not go live.</summary>
public sealed class ShopTraining(OrleansMlContext ml, ShopDb db, ITopic<Order> deliveries)
{
    public async Task<TrainedModel<Order, bool>> RunAsync()
    {
        await db.SeedAsync();
        var late = await ml.TrainAsync(
            db.Orders.AsNoTracking(),
            order => order.Late,
            Names.Model,
            new() { Kind = ModelKind.Linear }
        );
        await ml.LearnOnlineAsync(
            deliveries,
            order => order.Late,
            Names.Model,
            new() { VersionEvery = 20 }
        );
        return late;
    }
}
