using Orleans.Placement;
using Orleans.Streams;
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

/// <summary>Keeps its order in memory, where a real shop would persist it. Local placement keeps it off silos that are not ready.</summary>
[PreferLocalPlacement]
public sealed class OrderGrain(IPredictor<Order, bool> lateOrders) : Grain, IOrderGrain
{
    private Order? _order;
    private string? _predictionId;

    public async Task<Prediction<bool>> PlaceAsync(Order order)
    {
        var prediction = await lateOrders.PredictAsync(order);
        (_order, _predictionId) = (
            order with
            {
                Id = (int)this.GetPrimaryKeyLong(),
            },
            prediction.Id
        );
        return prediction;
    }

    public async Task DeliverAsync(bool late)
    {
        var order = _order ?? throw new InvalidOperationException("The order was not placed.");
        await lateOrders.ReportOutcomeAsync(_predictionId, actual: late);
        await this.GetStreamProvider(Names.Streams)
            .GetStream<Order>(Names.Deliveries, "all")
            .OnNextAsync(order with { Late = late });
    }

    public Task<string> LocateAsync() =>
        Task.FromResult($"{RuntimeIdentity} {GrainContext.ActivationId}");
}
