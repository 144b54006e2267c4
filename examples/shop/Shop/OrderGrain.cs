using Orleans.Placement;
using OrleansMl.Client.Typed;

namespace Shop;

public interface IOrderGrain : IGrainWithIntegerKey
{
    /// <summary>Returns whether the order will be late.</summary>
    Task<Prediction<bool>> PlaceAsync(Order order);

    Task DeliverAsync(bool late);

    /// <summary>Returns the ID of this activation.</summary>
    Task<string> LocateAsync();
}

/// <summary>
/// Stores its order, because Orleans can deactivate a grain whenever any silo leaves. Local placement keeps it off silos that are not ready.
/// </summary>
[PreferLocalPlacement]
public sealed class OrderGrain(
    IPredictor<Order, bool> lateOrders,
    [PersistentState("order", Names.Orders)] IPersistentState<OrderState> stored
) : Grain, IOrderGrain
{
    public async Task<Prediction<bool>> PlaceAsync(Order order)
    {
        order = order with { Id = (int)this.GetPrimaryKeyLong() };
        var prediction = await lateOrders.PredictAsync(order);
        stored.State.Order = order;
        await stored.WriteStateAsync();
        return prediction;
    }

    public async Task DeliverAsync(bool late)
    {
        var order =
            stored.State.Order ?? throw new InvalidOperationException("The order was not placed.");
        await lateOrders.ReportOutcomeByKeyAsync(order.Id, actual: late);
    }

    public Task<string> LocateAsync() =>
        Task.FromResult($"{RuntimeIdentity} {GrainContext.ActivationId}");
}
