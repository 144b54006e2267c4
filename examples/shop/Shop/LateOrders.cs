using OrleansMl.Client.Typed;

namespace Shop;

/// <summary>The options of the model, which its registration and its backtest share.</summary>
public static class LateOrders
{
    public static ModelOptions<Order, bool> Options { get; } =
        new()
        {
            Key = order => order.Id,
            Rule = order => order.DistanceKm > 600,
            Training = new()
            {
                Kind = ModelKind.Linear,
                Time = order => order.OrderedAt,
                Costs = new(FalsePositive: 1, FalseNegative: 3),
            },
        };
}
